/** The isolation level of consumers that read only records of committed transactions. */
export const READ_COMMITTED = 1;
