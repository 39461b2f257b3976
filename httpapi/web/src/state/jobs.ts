// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signal } from "@preact/signals";
import { get } from "../api/http";
import type { Change, Job } from "../api/types";
import { may } from "./session";
import { throttled } from "./throttle";

/** All bulk jobs that the server keeps, newest first. */
export const jobs = signal<Job[]>([]);

/** Reports whether a job has not ended. */
export const isRunning = (job: Job) => job.state === "running" || job.state === "canceling";

let byUUID = new Map<string, Job>();

const publishSoon = throttled(() => {
  jobs.value = [...byUUID.values()].sort((a, b) => Date.parse(b.created_at) - Date.parse(a.created_at));
});

/** Reads all jobs. It must run after the fleet is read, so that a watch from the fleet's revision misses no change. */
export async function readJobs() {
  const all = may("bulk:get") ? (await get<{ jobs: Job[] }>("x/bulk")).jobs : [];
  byUUID = new Map(all.map((job) => [job.uuid, job]));
  publishSoon();
}

/** Applies changes of jobs from the watch. */
export function applyJobChanges(changes: Change[]) {
  for (const { uuid, fields, removed } of changes) {
    if (removed) byUUID.delete(uuid);
    else byUUID.set(uuid, fields as unknown as Job);
  }
  if (changes.length) publishSoon();
}
