import { useEffect, useMemo } from 'preact/hooks';
import { toast } from '../../../components/index.ts';
import { place, setQuery } from '../../../navigation.ts';
import { store, stored } from '../../../preferences.ts';
import { COLUMNS_MAX, formatColumns, parseColumns } from './fields.ts';

export interface Columns {
  readonly names: readonly string[];
  readonly choose: (names: readonly string[]) => void;
  readonly toggle: (name: string) => void;
}

/**
 * The fields that a list shows: those in the URL. Otherwise a topic has this browser's last choice for it, and a search
 * the `usual` ones of its hits.
 */
export function useColumns({ topic, usual }: { topic?: string; usual?: readonly string[] }): Columns {
  const key = topic && `chronik.columns.${topic}`;
  const inAddress = place.value.query.get('columns');
  const text = inAddress ?? (key === undefined ? '' : stored<string>(key, ''));
  // Put the columns into the URL, so that others see the same view.
  useEffect(() => {
    if (inAddress === null && text !== '') setQuery({ columns: text });
  }, [inAddress, text]);
  const names = useMemo(() => (text === '' ? (usual ?? []) : parseColumns(text)), [text, usual]);
  const choose = (chosen: readonly string[]): void => {
    // An empty text would stand for the usual columns.
    const columns = formatColumns(chosen) || (usual === undefined ? '' : ',');
    if (key !== undefined) store(key, columns);
    setQuery({ columns });
  };
  const toggle = (name: string): void => {
    if (names.includes(name)) choose(names.filter((each) => each !== name));
    else if (names.length < COLUMNS_MAX) choose([...names, name]);
    else toast(`The list has at most ${COLUMNS_MAX} fields as columns. Remove one first.`, 'bad');
  };
  return { names, choose, toggle };
}
