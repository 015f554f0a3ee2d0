import { AclOperation, type ApiHandler } from '../../api/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { updateFeaturesApi } from '../../protocol/generated/update-features.ts';
import {
  ErrorCode,
  type UpdateFeaturesRequest,
  type UpdateFeaturesRequestFeatureUpdateKey,
  type UpdateFeaturesResponseInput,
} from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { CHANGES, CHOSEN_LEVELS, CLUSTER_FEATURE, type Feature, type Features } from '../cluster/features.ts';
import { refusalOf, withinTimeout } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import type { BrokerServices } from '../types.ts';

/** FeatureUpdate.UpgradeType. */
const UpgradeType = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const;
/** Limit of retries after concurrent changes. */
const ATTEMPTS_MAX = 100;

/** UpdateFeatures, versions 0 to 2: changes the levels of features, all or none (KIP-584, KIP-778). */
export function updateFeaturesHandler(
  services: BrokerServices,
  features: Features,
): ApiHandler<UpdateFeaturesRequest, UpdateFeaturesResponseInput> {
  return {
    api: updateFeaturesApi,
    minVersion: 0,
    maxVersion: 2,
    access: onCluster(AclOperation.Alter, (errorCode) => ({ errorCode, errorMessage: 'Authorization failed.' })),
    async handle({ apiVersion }, request) {
      const updates = request.featureUpdates.map((update) => ({
        ...update,
        upgradeType: apiVersion > 0 ? update.upgradeType : typeOf(update.allowDowngrade),
      }));
      const refusal = await refusalOf(() =>
        withinTimeout(services, request.timeoutMs, change(services, features, updates, request.validateOnly)),
      );
      if (refusal !== undefined) return refusal;
      const results = updates.map(({ feature }) => ({ feature, errorCode: ErrorCode.NONE, errorMessage: null }));
      return { errorCode: ErrorCode.NONE, errorMessage: null, results };
    },
  };
}

function typeOf(allowDowngrade: boolean): number {
  return allowDowngrade ? UpgradeType.safeDowngrade : UpgradeType.upgrade;
}

async function change(
  { controller, metadata }: BrokerServices,
  features: Features,
  updates: readonly UpdateFeaturesRequestFeatureUpdateKey[],
  validateOnly: boolean,
): Promise<void> {
  if (duplicatesOf(updates.map(({ feature }) => feature)).size > 0) {
    throw new ApiError(ErrorCode.INVALID_REQUEST, 'Each feature must appear at most once.');
  }
  const { resourceType, resourceName } = CHOSEN_LEVELS;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    await controller.catchUp();
    const known = new Map(features.all().map((feature) => [feature.name, feature]));
    for (const update of updates) {
      const problem = problemOf(update, known);
      if (problem !== undefined)
        throw new ApiError(ErrorCode.INVALID_UPDATE_VERSION, `Nothing was changed. ${problem}`);
    }
    const wanted = updates.filter(({ feature, maxVersionLevel }) => known.get(feature)!.level !== maxVersionLevel);
    // First, since only the controller knows whether all nodes support the level.
    const raised = wanted.find(({ feature }) => feature === CLUSTER_FEATURE);
    if (raised !== undefined) await controller.finalize(raised.maxVersionLevel, { validateOnly });
    const changed = wanted.filter((update) => update !== raised);
    if (changed.length === 0 || validateOnly) return;
    const changes = metadata.dynamicConfigs(resourceType, resourceName).get(CHANGES) ?? null;
    const levels = changed.map(({ feature, maxVersionLevel }) => [feature, String(maxVersionLevel)] as const);
    const isDone = await controller.alterConfigs(
      resourceType,
      resourceName,
      new Map([...levels, [CHANGES, String(Number(changes ?? 0) + 1)]]),
      { validateOnly: false, basis: new Map([[CHANGES, changes]]) },
    );
    if (isDone) return;
  }
  throw new ApiError(ErrorCode.REQUEST_TIMED_OUT, 'The features are being changed by others; try again.');
}

/** Why the update is refused; undefined if it is valid. */
function problemOf(
  { feature: name, maxVersionLevel: level, upgradeType }: UpdateFeaturesRequestFeatureUpdateKey,
  known: ReadonlyMap<string, Feature>,
): string | undefined {
  const feature = known.get(name);
  const refused = (reason: string): string => `Invalid update version ${level} for feature ${name}. ${reason}`;
  if (upgradeType < UpgradeType.upgrade || upgradeType > UpgradeType.unsafeDowngrade) {
    return refused(`The upgrade type ${upgradeType} is not known: use 1 to 3.`);
  }
  if (feature === undefined) {
    return refused(`This cluster does not have the feature. It has ${[...known.keys()].join(', ')}.`);
  }
  if (level === feature.level) return undefined;
  if (name === CLUSTER_FEATURE && level < feature.level) {
    return refused(`The cluster uses level ${feature.level}, and never goes back.`);
  }
  if (level < feature.min || level > feature.max) {
    const supported =
      feature.min === feature.max ? `only level ${feature.max}` : `levels ${feature.min} to ${feature.max}`;
    return refused(`The nodes support ${supported}.`);
  }
  const isUpgrade = level > feature.level;
  if (isUpgrade && upgradeType !== UpgradeType.upgrade) return refused('A downgrade cannot raise the level.');
  if (!isUpgrade && upgradeType === UpgradeType.upgrade) {
    return refused(`The cluster uses level ${feature.level}; only a downgrade can lower it.`);
  }
  return undefined;
}
