// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import type { Job } from "../api/types";
import { requestLabel } from "../model/actions";
import { count, dateTime, number } from "../model/format";
import { href } from "../model/route";
import type { Status } from "../model/status";
import { report } from "../state/notice";
import { isRunning } from "../state/jobs";
import { may } from "../state/session";
import { Mark } from "../ui/Mark";

const MARKS: Record<string, Status> = { succeeded: "on", failed: "fault", running: "moving", canceling: "moving", unconfirmed: "unknown" };

/** Returns the shape for the state of a job, or of a node in a job. */
export const jobStatus = (state: string) => MARKS[state] ?? "off";

/** Returns the word for such a state. A job that did not wait knows of no success. */
export function shownState(job: Job, state = job.state) {
  const leavesEarly = ["power", "provision"].includes(job.verb) && !job.wait && !job.dry_run;
  return leavesEarly && state === "succeeded" ? "accepted" : state;
}

/** A job's title, progress and stop button. */
export function JobProgress({ job }: { job: Job }) {
  const { total, pending, running } = job.counts;
  const done = total - pending - running;
  const outcomes = (["succeeded", "failed", "unconfirmed", "skipped"] as const).map(
    (state) => job.counts[state] && `${number(job.counts[state])} ${shownState(job, state)}`,
  );
  const details = [
    job.dry_run && "dry run",
    isRunning(job) ? job.waves > 1 && `wave ${job.wave} of ${job.waves}` : dateTime(job.created_at),
    ...outcomes,
    job.user && `by ${job.user}`,
    job.reason,
  ];
  const stop = () => report(request("POST", `x/bulk/${job.uuid}/cancel`), "The job starts no more nodes.");
  return (
    <div class="entry">
      <Mark status={jobStatus(shownState(job))} />
      <a class="clip" href={href("job", {}, job.uuid)}>
        <strong>
          {requestLabel(job.verb, job.target)}: {count(total, "node")}
        </strong>
      </a>
      <span class="muted">{job.state === "running" ? `${Math.floor((100 * done) / total)} %` : shownState(job)}</span>
      {isRunning(job) && <progress aria-label="Progress" value={done} max={total} />}
      <p class="inline">
        {details.filter(Boolean).join(" · ")}
        {job.state === "running" && may("bulk:cancel") && (
          <button class="push" onClick={stop}>
            Stop
          </button>
        )}
      </p>
    </div>
  );
}
