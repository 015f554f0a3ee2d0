import { BrokerUnavailableError, type Resource } from '../client/index.ts';
import { InputError } from './fields.ts';

/** One line of a plan. */
export interface Step {
  /** `none`: the cluster is as declared. `keep`: it differs or may differ, but a change would overwrite something. */
  readonly action: 'create' | 'change' | 'keep' | 'none';
  readonly kind: 'setting' | 'schema' | 'topic' | 'records' | 'user' | 'group' | 'offset' | 'acl' | 'query';
  readonly name: string;
  readonly detail: string;
  readonly place: string;
  /** What `run` sets. The steps of one resource share this object. */
  readonly update?: { readonly resource: Resource; readonly values: ReadonlyMap<string, string> };
  readonly run?: () => Promise<unknown>;
}

/** Reports a refusal by the cluster as a mistake at `place`. */
export async function at<Result>(place: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const isUnreachable = error instanceof BrokerUnavailableError || error instanceof AggregateError;
    if (error instanceof InputError || isUnreachable) throw error;
    throw new InputError(`${place}: ${(error as Error).message}`, { cause: error });
  }
}
