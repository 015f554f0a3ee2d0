/**
 * The pointers of Iceberg tables are stored like the settings of resources of this type. It is above 127, so no Kafka
 * request can name it.
 */
export const ICEBERG_RESOURCE = 1023;
