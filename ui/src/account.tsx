import { Icon } from './icons.tsx';
import { session, signOut, signOutProblem } from './session.ts';

/** Shows the signed-in user; empty on a server without authentication. */
export function Account() {
  const user = session.value?.user;
  if (user === undefined) return null;
  const { principal, displayName, groups, expiresMs } = user;
  return (
    <section class="account" aria-label="Signed in as">
      <p title={[principal, ...groups.map((group) => `Group:${group}`)].join('\n')}>
        <Icon name="user" />
        <span>
          {displayName}
          {principal !== `User:${displayName}` && <small>{principal}</small>}
        </span>
      </p>
      {expiresMs !== undefined && (
        <button type="button" class="quiet" onClick={() => void signOut()}>
          <Icon name="leave" />
          Sign out
        </button>
      )}
      {signOutProblem.value !== undefined && (
        <p class="hint bad" role="alert">
          Not signed out: {signOutProblem.value}
        </p>
      )}
    </section>
  );
}
