import { isObject, parseJsonAsWritten, toJson } from '../../../decoding/index.ts';
import type { PipelineStep } from './types.ts';

type Fields = Record<string, unknown>;

/** Returns the changed document, or why the pipeline fails for it. `document` must be a JSON object. */
export function runPipeline(steps: readonly PipelineStep[], document: Buffer): Buffer | string {
  if (steps.length === 0) return document;
  const root = parseJsonAsWritten(document.toString()) as Fields;
  for (const step of steps) {
    const problem = apply(step, root);
    if (problem !== undefined) return problem;
  }
  return Buffer.from(toJson(root));
}

function apply(step: PipelineStep, root: Fields): string | undefined {
  const places = placesOf(root, step.field);
  if (step.type === 'set') {
    if (places.length === 0) return create(root, step.field, parseJsonAsWritten(step.json));
    for (const [parent, name] of places)
      if (step.overrides || parent[name] === null) put(parent, name, parseJsonAsWritten(step.json));
    return undefined;
  }
  if (places.length === 0) return step.mayMiss ? undefined : `field [${step.field}] does not exist`;
  if (step.type === 'rename' && placesOf(root, step.target).length > 0) return `field [${step.target}] already exists`;
  const values = places.map(([parent, name]) => parent[name]);
  for (const [parent, name] of places) delete parent[name];
  return step.type === 'rename' ? create(root, step.target, values.length === 1 ? values[0] : values) : undefined;
}

/** Every value that search finds under this name: also in lists, and under names that contain dots. */
function placesOf(value: unknown, path: string): (readonly [parent: Fields, name: string])[] {
  if (Array.isArray(value)) return value.flatMap((each) => placesOf(each, path));
  if (!isObject(value)) return [];
  return Object.keys(value).flatMap((name) => {
    if (name === path || name.startsWith(`${path}.`)) return [[value, name] as const];
    return path.startsWith(`${name}.`) ? placesOf(value[name], path.slice(name.length + 1)) : [];
  });
}

function create(root: Fields, path: string, value: unknown): string | undefined {
  const names = path.split('.');
  let parent = root;
  for (const name of names.slice(0, -1)) {
    if (!Object.hasOwn(parent, name) || parent[name] === null) put(parent, name, {});
    const next = parent[name];
    if (!isObject(next)) return `cannot set [${path}], because [${name}] is no object`;
    parent = next;
  }
  put(parent, names.at(-1)!, value);
  return undefined;
}

/** An assignment would not create the field `__proto__`. */
function put(parent: Fields, name: string, value: unknown): void {
  Object.defineProperty(parent, name, { value, enumerable: true, writable: true, configurable: true });
}
