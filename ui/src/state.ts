// What is played, and a link that holds all of it: nothing of it is kept on a server.

/** What options and .coalmine.yaml add to the text. A link has them, so that it means the same in another folder. */
export interface Settings {
  profile?: string;
  deviate?: string[];
  comply?: string[];
  namespace?: string;
  stated?: { requests?: number; scrapeMs?: number };
}
export interface Played extends Settings {
  yaml: string;
  /** The Canary before it was edited, for the patch. */
  base?: string;
  /** The file of the command line that it was taken from. It is checked together with the others. */
  file?: string;
  /** Which of several Canaries in the text is simulated. Without it, the first one is. */
  canary?: string;
  /** These two are absent until somebody chooses them. The server then takes those of the healthy service. */
  requests?: number;
  latencyMs?: number;
  errors: number;
}
export const fresh = (yaml: string, base?: string): Played => ({
  yaml,
  base,
  errors: 0.05, // a bad release, because that shows what a Canary is for
});

const SIZE_MAX = 256 * 1024; // as the server has it

const through = (bytes: BlobPart, by: GenericTransformStream): ReadableStream =>
  new Blob([bytes]).stream().pipeThrough(by as ReadableWritablePair<unknown, Uint8Array>);

export async function toLink(played: Played): Promise<string> {
  const packed = new Uint8Array(
    await new Response(through(JSON.stringify(played), new CompressionStream("deflate-raw"))).arrayBuffer(),
  );
  let binary = "";
  for (const byte of packed) binary += String.fromCharCode(byte);
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** null when the text is no such link. */
export async function fromLink(text: string): Promise<Played | null> {
  try {
    const packed = Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (c) => c.charCodeAt(0));
    const reader = through(packed, new DecompressionStream("deflate-raw"))
      .pipeThrough(new TextDecoderStream() as ReadableWritablePair<string>)
      .getReader();
    let json = "";
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      json += value;
      if (json.length > 3 * SIZE_MAX) return null;
    }
    const read = JSON.parse(json) as Record<string, unknown> | null;
    const number = (value: unknown) => (typeof value === "number" && Number.isFinite(value) ? value : undefined);
    if (typeof read?.yaml !== "string") return null;
    const played = fresh(read.yaml, typeof read.base === "string" ? read.base : undefined);
    const { profile, deviate, comply, namespace, stated } = read as Settings; // the server checks these
    return {
      ...played,
      profile,
      deviate,
      comply,
      namespace,
      stated,
      file: typeof read.file === "string" ? read.file : undefined,
      canary: typeof read.canary === "string" ? read.canary : undefined,
      requests: number(read.requests),
      errors: number(read.errors) ?? played.errors,
      latencyMs: number(read.latencyMs),
    };
  } catch {
    return null;
  }
}
