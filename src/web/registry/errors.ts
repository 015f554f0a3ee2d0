import { RegistryError } from '../../schemas/index.ts';

export { InvalidSchemaError, RegistryError } from '../../schemas/index.ts';

/** The code for a schema that breaks the compatibility level. */
export const INCOMPATIBLE = 40901;

export const errors = {
  noSubject: (subject: string) => new RegistryError(40401, `Subject '${subject}' not found.`),
  noVersion: (version: number | string) => new RegistryError(40402, `Version ${version} not found.`),
  noSchema: (what = 'Schema') => new RegistryError(40403, `${what} not found`),
  subjectDeleted: (subject: string) =>
    new RegistryError(40404, `Subject '${subject}' was soft deleted. Set permanent=true to delete permanently`),
  subjectNotDeleted: (subject: string) =>
    new RegistryError(40405, `Subject '${subject}' was not deleted first before being permanently deleted`),
  versionDeleted: (subject: string, version: number) =>
    new RegistryError(
      40406,
      `Subject '${subject}' Version ${version} was soft deleted. Set permanent=true to delete permanently`,
    ),
  versionNotDeleted: (subject: string, version: number) =>
    new RegistryError(
      40407,
      `Subject '${subject}' Version ${version} was not deleted first before being permanently deleted`,
    ),
  noCompatibility: (subject: string) =>
    new RegistryError(40408, `Subject '${subject}' does not have subject-level compatibility configured`),
  noMode: (subject: string) =>
    new RegistryError(40409, `Subject '${subject}' does not have subject-level mode configured`),
  invalidVersion: (version: string) =>
    new RegistryError(
      42202,
      `The specified version '${version}' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`,
    ),
  invalidSubject: (subject: string, why: string) =>
    new RegistryError(42208, `The specified subject ${JSON.stringify(subject)} is not valid: ${why}`),
  invalidRules: (why: string) => new RegistryError(42210, `Invalid rule set: ${why}`),
  notSupported: (what: string) => new RegistryError(422, `${what} is not supported`),
  notPermitted: (why: string) => new RegistryError(42205, why),
  isReferenced: (subject: string, version: number) =>
    new RegistryError(42206, `One or more references exist to version ${version} of subject '${subject}'`),
};
