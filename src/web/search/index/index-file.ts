import { rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { AnalyzerName } from '../../../config/index.ts';
import { DamagedStoreError, type ListedFile, namesIn, newIndexFile, PartList } from '../../store/index.ts';
import { WordsWriter } from './words-writer.ts';

/** An empty file whose time says since when an index file may hold records that the log has deleted. */
const STALE_SUFFIX = '.stale';

/** The words and the columns of consecutive offsets. They are written together, and deleted as a whole. */
export class IndexFile {
  readonly path: string;
  readonly first: number;
  readonly analyzer: AnalyzerName;
  readonly parts: PartList;
  /** The words are merged, and no records are added. */
  isClosed: boolean;
  staleSinceMs: number | undefined;
  #words: WordsWriter | undefined;

  private constructor(words: WordsWriter, parts: ListedFile['parts']) {
    this.path = words.path;
    this.first = words.first;
    this.analyzer = words.analyzer.name;
    this.isClosed = words.isClosed;
    this.parts = new PartList(words.path, parts);
    this.staleSinceMs = statSync(words.path + STALE_SUFFIX, { throwIfNoEntry: false })?.mtimeMs;
  }

  static create(folder: string, first: number, analyzer: AnalyzerName): IndexFile {
    const words = WordsWriter.create(newIndexFile(folder, first), first, analyzer);
    const file = new IndexFile(words, []);
    file.#words = words;
    return file;
  }

  /** A part that a crash has left without its words is not taken. Throws if the file is damaged. */
  static open({ path, parts }: ListedFile): IndexFile {
    const words = WordsWriter.open(path);
    words.close();
    const own = parts.filter(({ first }) => first < words.next);
    const ends = [words.first, ...own.map(({ next }) => next)];
    if (ends.at(-1) !== words.next || own.some(({ first }, at) => first !== ends[at]))
      throw new DamagedStoreError(`${path} lacks the columns of some records`);
    return new IndexFile(words, own);
  }

  /** The first offset that is not indexed. */
  get next(): number {
    return this.parts.all.at(-1)?.next ?? this.first;
  }

  get records(): number {
    return this.parts.all.reduce((sum, { rowCount }) => sum + rowCount, 0);
  }

  get sizeBytes(): number {
    const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    const words = sizeOf(this.path) + sizeOf(`${this.path}-wal`);
    return this.parts.all.reduce((sum, { fileBytes }) => sum + fileBytes, words);
  }

  /** Opens the words if they are closed. */
  get words(): WordsWriter {
    this.#words ??= WordsWriter.open(this.path);
    return this.#words;
  }

  /** Closes the words, and discards those that are not committed. */
  release(): void {
    const words = this.#words;
    this.#words = undefined;
    words?.close();
  }

  /** Says whether the file may hold deleted records. */
  setStale(isStale: boolean): void {
    if (isStale === (this.staleSinceMs !== undefined)) return;
    if (!isStale) {
      rmSync(this.path + STALE_SUFFIX, { force: true });
      this.staleSinceMs = undefined;
      return;
    }
    this.staleSinceMs = Date.now();
    try {
      writeFileSync(this.path + STALE_SUFFIX, '');
    } catch {
      // Without the mark, a restart would postpone the deletion.
      this.staleSinceMs = 0;
    }
  }

  /** Whether a file in the folder belongs to this one. */
  owns(path: string): boolean {
    const isOwn = ['', '-wal', '-shm', STALE_SUFFIX].some((suffix) => path === this.path + suffix);
    return isOwn || (path.startsWith(this.path) && this.parts.all.some((part) => part.path === path));
  }

  delete(): void {
    this.release();
    const folder = dirname(this.path);
    for (const name of namesIn(folder).toSorted())
      if (name.startsWith(basename(this.path))) rmSync(join(folder, name), { force: true });
  }
}
