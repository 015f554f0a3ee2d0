import { signal } from '@preact/signals';
import { request, unauthorized } from './request.ts';

export interface Session {
  readonly needsLogin: boolean;
  readonly user?: {
    readonly principal: string;
    readonly displayName: string;
    readonly groups: readonly string[];
    /** Missing if the browser or a proxy sends the credentials with each request. */
    readonly expiresMs?: number;
  };
  readonly hasPasswords?: boolean;
  readonly provider?: { readonly name: string; readonly url: string };
  readonly hasEnded?: boolean;
  /** Why single sign-on has just failed. */
  readonly problem?: string;
}

/** Undefined until the server has responded. */
export const session = signal<Session | undefined>(undefined);
/** What went wrong while the user signed out. */
export const signOutProblem = signal<string | undefined>(undefined);

/** Whose data the console has in memory. */
let shown: string | undefined;

async function load(): Promise<void> {
  // The pages themselves report an unreachable server.
  const next = await request<Session>('_session').catch((): Session => session.value ?? { needsLogin: false });
  // Another tab has signed in.
  if (next.user !== undefined && session.value !== undefined && next.user.principal !== shown) return location.reload();
  shown = next.user?.principal;
  session.value = next;
}

/** Loads the session now, whenever the server demands authentication, and when the user returns to this tab. */
export function watchSession(): void {
  unauthorized.subscribe(() => {
    if (session.value?.needsLogin !== true) void load();
  });
  document.addEventListener('visibilitychange', () => {
    if (!document.hidden && (shown !== undefined || session.value?.needsLogin === true)) void load();
  });
}

/** Rejects with RequestError. Loads the page again, so that nothing of another user stays in memory. */
export async function signIn(user: string, password: string): Promise<void> {
  await request('_session', { method: 'POST', body: { user, password } });
  if ((await request<Session>('_session')).needsLogin)
    throw new Error('the browser has not kept the session: allow cookies for this site');
  location.reload();
}

/** The next user of this browser must not see what was searched for. */
function forgetHistory(): void {
  try {
    for (const key of ['chronik.sql.history', 'chronik.filters']) localStorage.removeItem(key);
  } catch {
    // Storage is switched off, so nothing was kept.
  }
}

export async function signOut(): Promise<void> {
  forgetHistory();
  try {
    await request('_session', { method: 'DELETE' });
    location.reload();
  } catch (error) {
    signOutProblem.value = (error as Error).message;
    await load();
  }
}
