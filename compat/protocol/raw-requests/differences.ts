/**
 * Answers that differ from Apache Kafka's on purpose, with the reason. Key: script and step, as in the recorded file.
 */
export const differences: Readonly<Record<string, string>> = {};
