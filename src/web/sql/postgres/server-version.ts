/** The release of PostgreSQL that the catalogue runs. Clients choose their queries by it. */
export const POSTGRES_VERSION = '18.3';
