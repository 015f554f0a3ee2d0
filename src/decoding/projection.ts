/**
 * The fields of a key or value that a query needs. A path passes through lists, and includes all that is nested at its
 * end. A reader may return more, and rejects the same bytes as without a projection.
 */
export class Projection {
  static readonly WHOLE = new Projection([[]]);
  static readonly NOTHING = new Projection([]);

  /** Undefined if everything is needed. */
  readonly fields: ReadonlyMap<string, Projection> | undefined;
  /** JSON is decoded completely, with its `source`. */
  readonly needsSource: boolean;

  constructor(paths: readonly (readonly string[])[], { needsSource = false } = {}) {
    this.needsSource = needsSource;
    if (paths.some((path) => path.length === 0)) return;
    const groups = [...Map.groupBy(paths, ([name]) => name!)];
    this.fields = new Map(groups.map(([name, own]) => [name, new Projection(own.map((path) => path.slice(1)))]));
  }

  get isEmpty(): boolean {
    return this.fields?.size === 0;
  }

  /** The projection of a nested field. A dotted name is selected with its first segment: searches read it as a path. */
  part(name: string): Projection {
    if (this.fields === undefined) return Projection.WHOLE;
    const dot = name.indexOf('.');
    if (dot >= 0 && this.fields.has(name.slice(0, dot))) return Projection.WHOLE;
    return this.fields.get(name) ?? Projection.NOTHING;
  }
}
