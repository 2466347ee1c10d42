import { GetObjectCommand, PutObjectCommand } from "@aws-sdk/client-s3";

/** Whether the job now belongs to this worker. */
export async function claim(s3, job, worker) {
  const object = { Bucket: "jobs", Key: job };
  try {
    await s3.send(new PutObjectCommand({ ...object, Body: worker, IfNoneMatch: "*" }));
    return true;
  } catch (error) {
    if (error.name !== "PreconditionFailed") throw error;
    // The object may be our own, from an attempt whose response was lost.
    const { Body } = await s3.send(new GetObjectCommand(object));
    return (await Body.transformToString()) === worker;
  }
}
