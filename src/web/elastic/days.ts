import type { WebServices } from '../api/index.ts';
import type { JsonObject } from '../search/index.ts';
import { dailyNames, matchesPattern, partsOf, SearchError } from '../search/index.ts';
import { DOCUMENT_HEADER } from '../values/index.ts';

const DAY_FIELD = `headers.${DOCUMENT_HEADER}.keyword`;

/** Narrows a search of `logs-2027.01.05` to the documents of `logs-daily` that were sent with that name. */
export async function withinDays({ kafka }: WebServices, expression = '', body: JsonObject): Promise<JsonObject> {
  const excluded = await daysIn(kafka, expression, true);
  const wanted = await daysIn(kafka, expression, false);
  if (excluded.length === 0 && wanted.length === 0) return body;
  if (body['knn'] !== undefined) throw needsWholeTopic('[knn]', [...wanted, ...excluded][0]!.topic);
  const ofTopic = (topic: string): object => ({ term: { _index: topic } });
  const ofDay = ({ day }: { readonly day: string }): object => ({
    [day.includes('*') ? 'wildcard' : 'term']: { [DAY_FIELD]: day },
  });
  const unwanted = [
    ...excluded.map((each) => ({ bool: { filter: [ofTopic(each.topic), ofDay(each)] } })),
    ...Array.from(
      Map.groupBy(wanted, ({ topic }) => topic),
      ([topic, days]) => ({ bool: { filter: ofTopic(topic), must_not: days.map(ofDay) } }),
    ),
  ];
  return { ...body, query: { bool: { must: body['query'] ?? { match_all: {} }, must_not: unwanted } } };
}

/** For a route that cannot narrow its topics to days. */
export async function refuseDays({ kafka }: WebServices, expression: string, subject: string): Promise<void> {
  const [first] = [...(await daysIn(kafka, expression, false)), ...(await daysIn(kafka, expression, true))];
  if (first !== undefined) throw needsWholeTopic(subject, first.topic);
}

/** The days that an expression selects or excludes. A topic that it also selects as a whole has no selected days. */
async function daysIn(kafka: WebServices['kafka'], expression: string, areExcluded: boolean) {
  const parts = partsOf(expression).filter((part) => part.startsWith('-') === areExcluded);
  if (areExcluded)
    return dailyNames(
      kafka,
      parts.map((part) => part.slice(1)),
    );
  const isWhole = (topic: string): boolean =>
    parts.some((part) => (part.includes('*') ? matchesPattern(topic, part.split('*')) : part === topic));
  return (await dailyNames(kafka, parts)).filter(({ topic }) => !isWhole(topic));
}

function needsWholeTopic(subject: string, topic: string): SearchError {
  const message = `${subject} cannot select days by an index name: name the topic ${topic}, and filter by time`;
  return new SearchError(message, 'illegal_argument_exception');
}
