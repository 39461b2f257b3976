// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { useForecast } from "../actions/forecast";
import { Losses } from "../actions/Losses";
import { MixedModels } from "../actions/MixedModels";
import { jobOptions, type Values } from "../actions/perform";
import { change } from "../api/changes";
import { get } from "../api/http";
import type { Job, JobNode, Plan } from "../api/types";
import { count, number } from "../model/format";
import { isStopped } from "../model/obstacles";
import { href, nodeHref } from "../model/route";
import { isRunning, jobs } from "../state/jobs";
import { go } from "../state/route";
import { may } from "../state/session";
import { Choice, chosen } from "../ui/Choice";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Field, Form } from "../ui/Form";
import { useAPI, useShown } from "../ui/hooks";
import { Mark } from "../ui/Mark";
import { Message } from "../ui/Message";
import { JobProgress, jobStatus, jobTitle, paceOf, shownState } from "./JobProgress";
import { WaitingWave } from "./WaitingWave";

const STATES = ["all", "failed", "unconfirmed", "skipped", "running", "pending", "succeeded"];
const LIMIT = 500;

const useJobForecast = (job: Job, query = "") => useForecast(job.uuid + query, () => get<Plan>(`x/bulk/${job.uuid}/plan${query}`));

function RetryForm({ job, nodes }: { job: Job; nodes: number }) {
  const [mixed, setMixed] = useState(false);
  const forecast = useJobForecast(job, `?state=failed,skipped${mixed ? "&allow_mixed_models=true" : ""}`);
  const shown = useShown();

  async function send({ confirm_active, ...pace }: Values) {
    const consent = { ...(confirm_active && { confirm_active: true }), ...(mixed && { allow_mixed_models: true }) };
    const options = { ...jobOptions({ ...pace, ...(await forecast.agree()) }), ...consent };
    if (shown.current) go(href("job", {}, (await change<Job>("POST", `x/bulk/${job.uuid}/retry`, options)).uuid));
  }

  return (
    <Form submit="Retry" disabled={isStopped(forecast.plan)} onCancel={closeDialog} onSubmit={send}>
      <p>A new job repeats the request for the failed and skipped nodes{paceOf(job) && `, in ${paceOf(job)}`}.</p>
      {job.wave_check && <p>Each wave waits until you continue it.</p>}
      {["firmware", "baseline"].includes(job.verb) && (
        <label class="inline error">
          <input type="checkbox" name="confirm_active" />
          Include active nodes. Any update but the BMC's reboots the running system, and cuts its power if it does not shut down in time.
        </label>
      )}
      <MixedModels refusal={forecast.plan?.refusal} allowed={mixed} onChange={setMixed} />
      <Losses forecast={forecast} />
      <CountCheck count={nodes} />
      {job.waves > 1 && <Field name="interval" label="Pause in seconds" type="number" placeholder="as before" min={1} />}
    </Form>
  );
}

const retry = (job: Job, nodes: number) => openDialog(jobTitle(job, nodes), <RetryForm job={job} nodes={nodes} />);

/** What the nodes of a dry run would lose, as they are now. */
function DryRunLosses({ job }: { job: Job }) {
  return (
    <div class="form">
      <Losses forecast={useJobForecast(job)} />
    </div>
  );
}

/** Says what the state of a node's result does not. */
function remarkOn(job: Job, { state, code, unchanged }: JobNode) {
  if (job.target !== "restore") return unchanged && " (already up to date)";
  if (state === "skipped" && code === "left_off") return " (ran, and stays off)";
  return code === "kept_off" ? " (kept off for another reason)" : unchanged && " (was not kept off)";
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
          <WaitingWave job={job} />
          {job.dry_run && <DryRunLosses job={job} />}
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
                    <Mark status={jobStatus(shownState(job, node.state))} />
                    {shownState(job, node.state)}
                    {remarkOn(job, node)}
                  </td>
                  <td class="wide">
                    <Message text={node.message ?? node.error ?? ""} />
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
