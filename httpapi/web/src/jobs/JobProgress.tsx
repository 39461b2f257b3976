// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import type { Job } from "../api/types";
import { EMERGENCY_STOP, requestLabel } from "../model/actions";
import { clock, count, dateTime, duration, number } from "../model/format";
import { href } from "../model/route";
import type { Status } from "../model/status";
import { report } from "../state/notice";
import { isRunning } from "../state/jobs";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Form } from "../ui/Form";
import { Mark } from "../ui/Mark";

const MARKS: Record<string, Status> = { succeeded: "on", failed: "fault", running: "moving", canceling: "moving", unconfirmed: "unknown" };

/** Returns the shape for the state of a job, or of a node in a job. */
export const jobStatus = (state: string) => MARKS[state] ?? "off";

/** Returns the word for such a state. A dry run, or a job that did not wait, knows of no success. */
export function shownState(job: Job, state = job.state) {
  if (state !== "succeeded") return state;
  if (job.dry_run) return "checked";
  return ["power", "provision"].includes(job.verb) && !job.wait ? "accepted" : state;
}

/** Names a job's request for some nodes. */
export function jobTitle(job: Job, nodes: number) {
  const label = job.keeps_off ? EMERGENCY_STOP.label : requestLabel(job.verb, job.target);
  return `${job.dry_run ? "Dry run of " : ""}${label}: ${count(nodes, "node")}`;
}

/** Describes a job's waves, or returns "" if it has no size for them. */
export const paceOf = ({ wave_size, interval }: Job) =>
  wave_size ? `waves of ${count(wave_size, "node")}, ${duration(interval)} apart` : "";

const cancel = (job: Job) => request("POST", `x/bulk/${job.uuid}/cancel`);

/** Cancels a job. It asks first if machines would then miss their emergency stop. */
function stop(job: Job) {
  if (!job.keeps_off || job.dry_run) return report(cancel(job), "The job starts no more nodes.");
  openDialog(
    "Skip the rest of the emergency stop",
    <Form submit="Leave them running" danger onCancel={closeDialog} onSubmit={() => cancel(job).then(closeDialog)}>
      <p>It has yet to reach {count(job.counts.pending, "machine")}, which would not be switched off. The others stay kept off.</p>
    </Form>,
  );
}

/** A job's title, progress and stop button. */
export function JobProgress({ job }: { job: Job }) {
  const { total, pending, running } = job.counts;
  const done = total - pending - running;
  const outcomes = (["succeeded", "failed", "unconfirmed", "skipped"] as const).map(
    (state) => job.counts[state] && `${number(job.counts[state])} ${shownState(job, state)}`,
  );
  const wave = job.waiting_wave
    ? `wave ${job.waiting_wave} of ${job.waves} waits to be continued`
    : job.waves > 1 && `wave ${job.wave} of ${job.waves}`;
  const details = [
    job.stop_reason,
    isRunning(job) ? wave : dateTime(job.created_at),
    ...outcomes,
    paceOf(job),
    job.next_wave_at && `next wave at ${clock(job.next_wave_at)}`,
    job.user && `by ${job.user}`,
    job.reason,
  ];
  return (
    <div class="entry">
      <Mark status={jobStatus(shownState(job))} />
      <a class="clip" href={href("job", {}, job.uuid)}>
        <strong>{jobTitle(job, total)}</strong>
      </a>
      <span class="muted">{job.state === "running" ? `${Math.floor((100 * done) / total)} %` : shownState(job)}</span>
      {isRunning(job) && <progress aria-label="Progress" value={done} max={total} />}
      <p class="inline">
        {details.filter(Boolean).join(" · ")}
        {job.state === "running" && may("bulk:cancel") && (
          <button class="push" onClick={() => stop(job)}>
            {job.keeps_off ? "Skip the rest…" : "Stop"}
          </button>
        )}
      </p>
    </div>
  );
}
