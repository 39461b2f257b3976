// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { Legend } from "../fleet/Legend";
import { NoNodes } from "../fleet/NoNodes";
import { SelectionBar } from "../fleet/SelectionBar";
import { JobProgress } from "../jobs/JobProgress";
import { FAILURES_FIRST, GROUPINGS } from "../model/table";
import { colouringBy } from "../state/derived";
import { fetchError, wantedFields } from "../state/fields";
import { isRunning, jobs } from "../state/jobs";
import { route, setParams } from "../state/route";
import { onPhone } from "../state/screen";
import { may } from "../state/session";
import { openDialog } from "../ui/Dialog";
import { ColumnChooser } from "./ColumnChooser";
import { NodeTable } from "./NodeTable";

const states = colouringBy(() => "power");

/** Every node as a line of one table. */
export function NodesPage() {
  const { q = "", sort = onPhone.value ? FAILURES_FIRST : "", group = "" } = route.value.params;
  const view = `${group}/${q}`;
  return (
    <>
      <h1 class="unseen">Nodes</h1>
      <div class="toolbar one-line">
        <Legend colouring={states.value} />
        <label class="push inline">
          Group by
          <select value={group} onChange={(event) => setParams({ group: event.currentTarget.value })}>
            <option value="">nothing</option>
            {[...GROUPINGS.keys()].map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <button onClick={() => openDialog("Columns", <ColumnChooser />)}>Columns</button>
        {may("node:create") && (
          <a class="button" href="#enroll">
            Enroll
          </a>
        )}
      </div>
      {wantedFields.value && fetchError.value && (
        <p class="toolbar bad" role="status">
          Some columns are missing or out of date. {fetchError.value}
        </p>
      )}
      <div class="stage">
        <NodeTable key={view} view={view} sort={sort} grouping={group} />
        <NoNodes />
        <SelectionBar />
      </div>
      <div class="running-jobs">
        {jobs.value.filter(isRunning).map((job) => (
          <JobProgress key={job.uuid} job={job} />
        ))}
      </div>
    </>
  );
}
