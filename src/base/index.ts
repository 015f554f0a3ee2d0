import './node-version.ts';

export { formatAddress, isLoopback, plainAddress } from './address.ts';
export { AssertionError, assert } from './assert.ts';
export type { Lane } from './background/lane.ts';
export { BackgroundScheduler } from './background/scheduler.ts';
export { backoffMs } from './backoff.ts';
export { type BalancerStatus, isReplaced } from './balancer-status.ts';
export { BufferPool } from './buffer-pool.ts';
export { Channel, type ChannelMessage, type ChannelMethods } from './channel.ts';
export { forkProgram, onChildEnd, sendToChild } from './child-process.ts';
export { type Clock, systemClock, type Timer, withTurnBudget } from './clock.ts';
export { type ContainerMemory, containerMemory } from './container-memory.ts';
export { copyToShared } from './copy-to-shared.ts';
export {
  type DiskState,
  type DiskStatus,
  describeDisk,
  isRefusingRecords,
  leadingTopics,
  otherFilesHint,
} from './disk-status.ts';
export { editDistance } from './edit-distance.ts';
export { familyHead, familyText, labelsText, METRICS_CONTENT_TYPE, sampleText } from './exposition.ts';
export {
  diskReserve,
  isMissingPath,
  isSystemError,
  PRIVATE_FOLDER,
  syncHandle,
  systemErrorCode,
  volumeSize,
} from './file-system.ts';
export { cannotSyncFolders } from './folder-sync.ts';
export { forwardedFor } from './forwarded-for.ts';
export { freeMemory, freeOwnMemory } from './free-memory.ts';
export { HttpError } from './http-error.ts';
export { httpRequest, responseText } from './http-request.ts';
export { IntervalTask } from './interval-task.ts';
export { setIntervalTimer } from './interval-timer.ts';
export { isObject } from './is-object.ts';
export {
  clockPattern,
  type IsoTime,
  isoTimeText,
  parseIsoDate,
  parseIsoMs,
  parseIsoTime,
  ZONE_PATTERN,
} from './iso-time.ts';
export { type JavaPattern, translateJavaPattern } from './java-pattern.ts';
export { withoutComments } from './json-comments.ts';
export { checkJsonLimits } from './json-limits.ts';
export { KeyedQueue } from './keyed-queue.ts';
export { Limiter } from './limiter.ts';
export { DEFAULT_LIMITS, type Limits } from './limits.ts';
export { type Listening, listenOn } from './listening.ts';
export { keptItems, NO_ITEMS, withItem } from './lists.ts';
export { isLogLevel, type LogLevel, LogLevels, ROOT_LOGGER } from './log-levels.ts';
export { LogThrottle } from './log-throttle.ts';
export { type LogEvent, type LogFields, type Logger, silentLogger } from './logger.ts';
export { maxOf, minOf, pushAll } from './long-lists.ts';
export {
  HistogramCounts,
  LATENCY_BOUNDS_SECONDS,
  type MetricFamily,
  type MetricSample,
  plainFamily,
} from './metrics.ts';
export { type NameTest, namePattern } from './name-pattern.ts';
export type { Connection, ConnectionEvents, Network, NetworkAddress, NetworkListener } from './network.ts';
export { EXACT_MAX, NumberWriter } from './number-writer.ts';
export { joinedWorkerFile, packageFolder, workerFile } from './program-files.ts';
export { ProtobufError, ProtobufReader } from './protobuf-reader.ts';
export { type Random, randomBelow, systemRandom } from './random.ts';
export { Rates } from './rates.ts';
export { SharedBuffer, SharedCopies } from './shared-buffer.ts';
export { FairSteps, LongSteps, runInSteps, Steps } from './steps.ts';
export { strictText } from './strict-text.ts';
export type { Symptom, SymptomKind } from './symptom.ts';
export { Thread } from './thread.ts';
export { lowerThreadPriority } from './thread-priority.ts';
export { TokenBucket } from './token-bucket.ts';
export { STEP_MS } from './turn-budget.ts';
export { FlushQueue, TurnQueue } from './turn-queue.ts';
export { newUuid, type Uuid, ZERO_UUID } from './uuid.ts';
export { installedVersion, version } from './version.ts';
export { abortOf, holdsWithin, nextEvent, sleep, succeedsWithin, withTimeout } from './waiting.ts';
export { bytesText, counted, listed, nodesText, period, roughly } from './words.ts';
