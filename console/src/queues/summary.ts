// One line for a message in a list.
const lineLength = 160;
const parsedMost = 16 * 1024; // a bucket's event is far shorter

interface S3Event { Records: [{ eventName: string; s3: { bucket: { name: string }; object: { key: string } } }] }

// The events of buckets all begin with the same text, so their line names the change instead.
function eventLine(body: string): string | undefined {
  if (!body.startsWith('{"Records":') || body.length > parsedMost) return undefined;
  try {
    const [{ eventName, s3 }] = (JSON.parse(body) as S3Event).Records;
    return `${eventName} ${s3.bucket.name}/${decodeURIComponent(s3.object.key.replace(/\+/g, " "))}`;
  } catch {
    return undefined; // some other document
  }
}

export function summaryOf(body: string): string {
  return (eventLine(body) ?? body).slice(0, lineLength).replace(/\s+/g, " ");
}
