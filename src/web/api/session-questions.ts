import type { LogFields } from '../../base/index.ts';

/** A user's identity for ACL checks. */
export interface WebUser {
  /** The principal's name, without the prefix `User:`. */
  readonly name: string;
  /** Group names, without the prefix `Group:`. Only users of single sign-on have any. */
  readonly groups: readonly string[];
}

/** A user, and the address that a request comes from. */
export interface RemoteUser extends WebUser {
  readonly host: string;
}

/** A user who has signed in with a browser. */
export interface SignedInUser extends WebUser {
  readonly displayName: string;
  readonly method: 'password' | 'oidc';
}

export interface BrowserSession {
  readonly owner: SignedInUser;
  readonly expiresMs: number;
  /** Credentials for authentication at the brokers. Never sent to the browser. */
  readonly id: string;
  readonly ticket: string;
}

/** Session requests of the web process. A session is identified by its secret, the value of the browser's cookie. */
export interface SessionQuestions {
  /**
   * Opens a session for a user whom the web process has authenticated. Fails with status 403 for a name that is not
   * allowed, otherwise with 503.
   */
  readonly openSession: { readonly parameter: SignedInUser; readonly answer: string };
  /**
   * A user's credentials for SCRAM-SHA-256, as text. If there is none, one is made up and matches no password. `isUsable`
   * is false then, except for half of the names without any password, so that it does not tell which users exist.
   */
  readonly scramCredential: {
    readonly parameter: string;
    readonly answer: { readonly credentials: readonly string[]; readonly isUsable: boolean };
  };
  readonly findSession: { readonly parameter: string; readonly answer: BrowserSession | null };
  /** False if other nodes may still accept the session. */
  readonly endSession: { readonly parameter: string; readonly answer: boolean };
  /** Ends all sessions of the user with this name, and returns their number. Fails with status 503. */
  readonly endSessionsOf: { readonly parameter: string; readonly answer: number };
  /** Writes to the audit log. Anyone can cause a refusal, so those lines are rate-limited. */
  readonly audit: {
    readonly parameter: { readonly fields: LogFields; readonly message: string; readonly isRefusal: boolean };
    readonly answer: null;
  };
}
