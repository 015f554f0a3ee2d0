export { uploadFamilies, uploadPartitionMetrics } from './metric-families.ts';
export { NodeUploader, type NodeUploaderOptions } from './node-uploader.ts';
export type { PointServices, Unneeded } from './point-services.ts';
export type { UploadedPartition, UploadSettings } from './types.ts';
export type { UploadMetrics } from './upload-metrics.ts';
export { UploadStates } from './upload-states.ts';
