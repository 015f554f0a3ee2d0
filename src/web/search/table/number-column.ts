import { type Column, lookedUp, ZONE, type Zones, zonesOf } from '../../store/index.ts';
import type { Numbers } from './numbers.ts';
import { firstFrom } from './rows.ts';

export interface NumberSource {
  readonly count: number;
  /** Whether it has microseconds, which searches need as milliseconds. */
  readonly isMicros: boolean;
  readonly column: () => Column;
  /** Undefined if the part does not store them. */
  readonly storedZones: (() => Zones) | undefined;
  readonly reserve: (bytes: number) => void;
}

/** The zone that `exactAt` has decoded last. */
const exact = { values: new Float64Array(ZONE), columnId: 0, zone: 0 };
let lastId = 0;

/** The values of a column of numbers, with times in milliseconds. Differences are decoded only for the zones that are needed. */
export class NumberColumn {
  readonly #source: NumberSource;
  readonly #id = ++lastId;
  #numbers: Numbers | undefined;
  /** By zone: 1 once `#numbers` has it. Undefined if it has all. */
  #isDecoded: Uint8Array | undefined;
  #missingZones = 0;
  #storedZones: Zones | undefined;
  #zones: Zones | undefined;

  constructor(source: NumberSource) {
    this.#source = source;
  }

  /** Only if all values are finite. */
  get zones(): Zones {
    if (this.#zones !== undefined) return this.#zones;
    const stored = this.#stored();
    if (stored === undefined) this.#zones = zonesOf(this.all());
    else if (!this.#source.isMicros) this.#zones = stored;
    else
      this.#zones = {
        ...stored,
        mins: toMilliseconds(stored.mins.slice()),
        maxes: toMilliseconds(stored.maxes.slice()),
      };
    return this.#zones;
  }

  all(): Numbers {
    const numbers = this.#allocated();
    for (let zone = 0; this.#isDecoded !== undefined; zone++) this.#decode(zone);
    return numbers;
  }

  /** An array that has at least the values at these ascending positions. */
  at(positions: Int32Array): Numbers {
    const numbers = this.#allocated();
    for (let index = 0; this.#isDecoded !== undefined && index < positions.length;) {
      const zone = Math.floor(positions[index]! / ZONE);
      this.#decode(zone);
      index = firstFrom(positions, (zone + 1) * ZONE);
    }
    return numbers;
  }

  valueAt(position: number): number {
    const numbers = this.#allocated();
    if (this.#isDecoded !== undefined) this.#decode(Math.floor(position / ZONE));
    return numbers[position]!;
  }

  /** A value as it is stored, so a time in microseconds. */
  exactAt(position: number): number {
    const column = this.#source.column();
    const stored = column.deltas && this.#stored();
    if (stored === undefined) return column.valueAt(column.codes?.[position] ?? position) as number;
    const zone = Math.floor(position / ZONE);
    if (exact.zone !== zone || exact.columnId !== this.#id) {
      column.deltas!.decode(zone * ZONE, stored.firsts[zone]!, exact.values);
      [exact.columnId, exact.zone] = [this.#id, zone];
    }
    return exact.values[position % ZONE]!;
  }

  #stored(): Zones | undefined {
    if (this.#storedZones === undefined && this.#source.storedZones !== undefined) {
      this.#storedZones = this.#source.storedZones();
      this.#source.reserve(5 * this.#storedZones.mins.byteLength);
    }
    return this.#storedZones;
  }

  #allocated(): Numbers {
    if (this.#numbers !== undefined) return this.#numbers;
    const { count, isMicros, reserve } = this.#source;
    const column = this.#source.column();
    const stored = column.deltas && this.#stored();
    if (stored !== undefined) {
      this.#missingZones = stored.mins.length;
      this.#isDecoded = new Uint8Array(this.#missingZones);
      this.#numbers = new Float64Array(Buffer.allocUnsafeSlow(8 * count).buffer);
    } else {
      const values = isMicros ? toMilliseconds((column.values as Float64Array).slice()) : (column.values as Numbers);
      const Type = values instanceof Int32Array ? Int32Array : Float64Array;
      this.#numbers = column.codes === undefined ? values : lookedUp<Numbers>(values, column.codes, Type);
    }
    if (column.deltas !== undefined || this.#numbers !== column.values) reserve(this.#numbers.byteLength);
    return this.#numbers;
  }

  #decode(zone: number): void {
    if (this.#isDecoded![zone] === 1) return;
    const into = (this.#numbers as Float64Array).subarray(zone * ZONE, (zone + 1) * ZONE);
    this.#source.column().deltas!.decode(zone * ZONE, this.#storedZones!.firsts[zone]!, into);
    if (this.#source.isMicros) toMilliseconds(into);
    this.#isDecoded![zone] = 1;
    if (--this.#missingZones === 0) this.#isDecoded = undefined;
  }
}

/** Converts the times in place. */
function toMilliseconds(micros: Float64Array): Float64Array {
  for (let at = 0; at < micros.length; at++) micros[at] = Math.floor(micros[at]! / 1_000);
  return micros;
}
