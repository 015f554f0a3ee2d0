/** Whose keys sign the tokens for Amazon MSK. All fields can be sent between threads. */
export interface IamIdentity {
  /** Undefined: the keys that Amazon's tools would find. */
  readonly profile: string | undefined;
  /** A role to assume with those keys. */
  readonly role: IamRole | undefined;
  /** Where roles are assumed. Default: in the region of the brokers. */
  readonly stsRegion: string | undefined;
  /** Whether keys may come from the metadata service of the machine or container. */
  readonly mayAskInstance: boolean;
  /** How often a failed request for keys is repeated, and the longest pause before that. */
  readonly retriesMax: number;
  readonly backoffMsMax: number;
}

export interface IamRole {
  readonly arn: string;
  readonly sessionName: string | undefined;
  readonly externalId: string | undefined;
  /** Keys that are used only to assume this role. */
  readonly keys:
    | { readonly accessKeyId: string; readonly secretAccessKey: string; readonly sessionToken?: string }
    | undefined;
}

export interface TokenRequest extends IamIdentity {
  readonly region: string;
}

export type TokenAnswer = { readonly token: string; readonly validMs: number } | { readonly failure: string };
