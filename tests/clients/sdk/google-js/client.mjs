// What users of Google's library for Node do most, against the server of STORAGE_EMULATOR_HOST.
import assert from "node:assert";
import { Storage } from "@google-cloud/storage";
import { PassThroughClient } from "google-auth-library";

const authClient = new PassThroughClient(); // else the library looks for a login
const storage = new Storage({ apiEndpoint: process.env.STORAGE_EMULATOR_HOST, projectId: "test", authClient });
const bucket = storage.bucket("node-client");
await bucket.create();

const body = Buffer.alloc(9_000_001, "xyz");
await bucket.file("a/b c").save(body, { resumable: true, metadata: { metadata: { k: "v" } } });
await bucket.file("small").save("hi", { resumable: false });
assert.ok((await bucket.file("a/b c").download())[0].equals(body));
assert.equal((await bucket.file("a/b c").getMetadata())[0].metadata.k, "v");
assert.equal(String((await bucket.file("a/b c").download({ start: 1, end: 3 }))[0]), "yzx");
assert.deepEqual((await bucket.getFiles({ prefix: "a/" }))[0].map((file) => file.name), ["a/b c"]);

await bucket.file("small").makePublic();
const entries = (await bucket.file("small").acl.get())[0];
assert.ok(entries.some((entry) => entry.entity === "allUsers" && entry.role === "READER"));

await bucket.file("small").copy(bucket.file("copied"));
await bucket.file("copied").move("moved");
await bucket.combine(["small", "moved"], "combined");
assert.equal(String((await bucket.file("combined").download())[0]), "hihi");
const again = bucket.file("small").save("again", { preconditionOpts: { ifGenerationMatch: 0 } });
await assert.rejects(again, (error) => Number(error.code ?? error.status) === 412);

await bucket.deleteFiles();
await bucket.delete();
console.log("done");
