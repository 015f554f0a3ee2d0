import type { Builder, RowContext } from './scalar-builders.ts';

/** What a field needs of the builders of its columns. */
export type FieldBuilder = Omit<Builder, 'moveTo'>;

/** The columns of a field whose type has changed. Each gets every value, which is a misfit only if it fits none. */
export class VariantBuilder implements FieldBuilder {
  readonly #builders: readonly Builder[];
  readonly #context: RowContext;

  constructor(builders: readonly Builder[], context: RowContext) {
    this.#builders = builders;
    this.#context = context;
  }

  get length(): number {
    return this.#builders[0]!.length;
  }

  put(value: unknown): void {
    const context = this.#context;
    const before = context.misfit;
    const misfits = this.#builders.map((builder): string | undefined => {
      context.misfit = undefined;
      builder.put(value);
      return context.misfit;
    });
    context.misfit = before ?? (misfits.includes(undefined) ? undefined : misfits[0]);
  }

  fits(value: unknown): boolean {
    return this.#builders.some((builder) => builder.fits(value));
  }

  lacks(value: unknown): boolean {
    return this.#builders.some((builder) => builder.lacks(value));
  }

  lacking(value: unknown): unknown {
    return value;
  }
}
