import { isSpareText } from '../columns/evolution.ts';
import { isNumeric, shapeOf } from '../columns/shape.ts';
import type { Field } from '../format/schema.ts';
import { type Builder, isNumber, type RowContext } from './scalar-builders.ts';

/** What a field needs of the builders of its columns. */
export type FieldBuilder = Omit<Builder, 'moveTo'>;

/** The columns of a field whose type has changed. A value is a misfit only if it fits none. */
export class VariantBuilder implements FieldBuilder {
  readonly #builders: readonly Builder[];
  readonly #forNumbers: readonly Builder[];
  readonly #context: RowContext;

  constructor(columns: readonly { readonly field: Field; readonly builder: Builder }[], context: RowContext) {
    this.#builders = columns.map(({ builder }) => builder);
    this.#forNumbers = this.#builders.filter((_, at) => !isSpareText(columns[at]!.field, at));
    this.#context = context;
  }

  get length(): number {
    return this.#builders[0]!.length;
  }

  put(value: unknown): void {
    const context = this.#context;
    const before = context.misfit;
    const fits = this.#builders.map((builder) => builder.fits(value));
    const misfits = this.#builders.flatMap((builder, at): (string | undefined)[] => {
      // Queries prefer the later columns, so these must not hide the exact value behind a rounded one.
      if (at > 0 && !fits[at] && fits.includes(true)) {
        builder.put(null);
        return [];
      }
      context.misfit = undefined;
      builder.put(value);
      return [context.misfit];
    });
    context.misfit = before ?? (misfits.includes(undefined) ? undefined : misfits[0]);
  }

  fits(value: unknown): boolean {
    const builders = isNumber(value) && isNumeric(shapeOf(value)) ? this.#forNumbers : this.#builders;
    return builders.some((builder) => builder.fits(value));
  }

  lacks(value: unknown): boolean {
    return this.#builders.some((builder) => builder.lacks(value));
  }

  lacking(value: unknown): unknown {
    return value;
  }
}
