// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import type { Job, JobNode } from "../api/types";
import { requestLabel } from "../model/actions";
import { count, number } from "../model/format";
import { href, nodeHref } from "../model/route";
import { isRunning, jobs } from "../state/jobs";
import { go } from "../state/route";
import { may } from "../state/session";
import { Choice, chosen } from "../ui/Choice";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Form } from "../ui/Form";
import { useAPI } from "../ui/hooks";
import { Mark } from "../ui/Mark";
import { Message } from "../ui/Message";
import { JobProgress, jobStatus } from "./JobProgress";

const STATES = ["all", "failed", "unconfirmed", "skipped", "running", "pending", "succeeded"];
const LIMIT = 500;

function retry(job: Job, nodes: number) {
  const send = async ({ confirm_active }: Record<string, string>) =>
    go(href("job", {}, (await request<Job>("POST", `x/bulk/${job.uuid}/retry`, confirm_active ? { confirm_active: true } : {})).uuid));
  openDialog(
    `${requestLabel(job.verb, job.target)}: ${count(nodes, "node")}`,
    <Form submit="Retry" onCancel={closeDialog} onSubmit={send}>
      <p>A new job repeats the request for the failed and skipped nodes.</p>
      {job.verb === "firmware" && (
        <label class="inline error">
          <input type="checkbox" name="confirm_active" />
          Include active nodes. Any update but the BMC's reboots the running system.
        </label>
      )}
      <CountCheck count={nodes} />
    </Form>,
  );
}

/** One bulk job with its results by node. */
export function JobPage({ id }: { id: string }) {
  const path = `x/bulk/${encodeURIComponent(id)}`;
  const state = chosen("state", STATES);
  const watched = jobs.value.find(({ uuid }) => uuid === id.toLowerCase());
  // The request covers a job that the watch has not brought yet, and explains one that does not exist.
  const { data, error } = useAPI<Job>(!watched && path);
  const job = watched ?? data;
  const results = useAPI<{ nodes: JobNode[]; next?: string }>(
    !!job && `${path}/nodes?limit=${LIMIT}${state === "all" ? "" : `&state=${state}`}`,
    0,
    JSON.stringify(job?.counts),
  ).data;
  const retriable = job && !isRunning(job) && !job.retried_by && may("bulk:create") ? job.counts.failed + job.counts.skipped : 0;
  return (
    <div class="sheet">
      <h1>Job</h1>
      {error && !watched && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      {job && (
        <>
          <div class="card flush">
            <JobProgress job={job} />
          </div>
          <div class="buttons">
            <Choice label="Results" param="state" options={STATES} />
            {retriable > 0 && (
              <button class="push" onClick={() => retry(job, retriable)}>
                Retry {count(retriable, "node")}
              </button>
            )}
            {job.retried_by && (
              <a class="push link" href={href("job", {}, job.retried_by)}>
                Show the retry
              </a>
            )}
          </div>
          <table>
            <thead>
              <tr>
                <th>Node</th>
                <th>Result</th>
                <th>Error</th>
              </tr>
            </thead>
            <tbody>
              {results?.nodes.map((node) => (
                <tr>
                  <td>
                    <a class="mono" href={node.uuid && nodeHref(node.uuid)}>
                      {node.name || node.uuid}
                    </a>
                  </td>
                  <td>
                    <Mark status={jobStatus(node.state)} />
                    {node.state}
                  </td>
                  <td class="wide">
                    <Message text={node.error ?? ""} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
          {results?.next && (
            <p class="muted">
              These are the first {number(LIMIT)}. For all, run <code>ferrite job show {job.uuid}</code>.
            </p>
          )}
        </>
      )}
    </div>
  );
}
