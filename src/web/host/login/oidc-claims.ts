import { type OidcSettings, UNKNOWN_GROUPS } from '../../../security/index.ts';
import type { SignedInUser } from '../../api/index.ts';

const NAME_LENGTH_MAX = 255;
/** As JSON. Every node keeps them for each session; 200 groups that are named by UUIDs fit. */
const GROUPS_LENGTH_MAX = 8_000;
const CONTROL = /[\p{Cc}\p{Cs}]/u;

export type Claims = Readonly<Record<string, unknown>>;
type ClaimSettings = Pick<OidcSettings, 'userClaim' | 'userPrefix' | 'groupsClaim' | 'requiredClaims'>;

/** A claim by its name, or by a path such as `realm_access.roles`. Names may have dots themselves, as URLs do. */
export function claimOf(claims: Claims, name: string): unknown {
  const member = (value: unknown, key: string): unknown =>
    typeof value === 'object' && value !== null && Object.hasOwn(value, key) ? (value as Claims)[key] : undefined;
  return member(claims, name) ?? name.split('.').reduce(member, claims) ?? undefined;
}

/**
 * The user whom verified claims describe. Throws if they name nobody, lack a required value, or have unusable groups.
 */
export function userOfClaims(
  claims: Claims,
  { userClaim, userPrefix, groupsClaim, requiredClaims }: ClaimSettings,
): SignedInUser {
  for (const [claim, values] of requiredClaims) {
    if (![claimOf(claims, claim) ?? []].flat().some((value) => values.includes(String(value))))
      throw new Error(`this account's claim "${claim}" has none of the values in console.oidc.required.claims`);
  }
  const name = claimOf(claims, userClaim);
  if (!isName(name))
    throw new Error(
      `the claim "${userClaim}" (console.oidc.user.claim) is missing, or is not a text of up to ${NAME_LENGTH_MAX} characters`,
    );
  // Some providers send it as a text.
  if (userClaim === 'email' && String(claims['email_verified']) !== 'true')
    throw new Error(`the provider has not verified the address ${name} (claim "email_verified")`);
  const displayName = [claims['name'], claims['preferred_username'], claims['email']].find(isName) ?? name;
  const groups = groupsClaim === '' ? [] : groupsOf(claims, groupsClaim);
  return { name: userPrefix + name, displayName, groups, method: 'oidc' };
}

/** Never leaves out a group, because an ACL may deny something to it. */
function groupsOf(claims: Claims, claim: string): string[] {
  const label = `the claim "${claim}" (console.oidc.groups.claim)`;
  const advice = 'configure the provider to send only the groups that ACLs name';
  const value = claimOf(claims, claim);
  // Entra ID sends a reference instead of more than 200 groups.
  if (value === undefined && claimOf(claims, `_claim_names.${claim}`) !== undefined)
    throw new Error(`the provider has replaced ${label} with a reference: ${advice}`);
  // The provider may not be set up to send it, or the user has removed its scope from the request in the browser.
  if (value === undefined) return [UNKNOWN_GROUPS];
  const groups: unknown[] = [...new Set([value].flat())];
  if (!groups.every((group) => typeof group === 'string')) throw new Error(`${label} is not a list of texts`);
  if (JSON.stringify(groups).length > GROUPS_LENGTH_MAX)
    throw new Error(`${label} has more than ${GROUPS_LENGTH_MAX} characters: ${advice}`);
  return groups;
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value.trim() !== '' && value.length <= NAME_LENGTH_MAX && !CONTROL.test(value);
}
