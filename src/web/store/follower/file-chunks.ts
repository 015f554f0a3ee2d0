/** The content of another node's file. `read` gives Base64 from a position, or null, for which this throws `gone`. */
export async function* fileChunks(
  read: (at: number) => Promise<string | null>,
  gone: Error,
): AsyncGenerator<Buffer, void> {
  for (let at = 0; ;) {
    const text = await read(at);
    if (text === null) throw gone;
    if (text === '') return;
    const chunk = Buffer.from(text, 'base64');
    at += chunk.length;
    yield chunk;
  }
}
