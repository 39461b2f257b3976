// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { jobs } from "../state/jobs";
import { JobProgress } from "./JobProgress";

const LIMIT = 100;

/** The newest bulk jobs. */
export function JobsPage() {
  return (
    <div class="sheet">
      <h1>Jobs</h1>
      {jobs.value.length ? (
        <div class="card flush">
          {jobs.value.slice(0, LIMIT).map((job) => (
            <JobProgress key={job.uuid} job={job} />
          ))}
        </div>
      ) : (
        <p class="muted">There are no jobs. An action on several selected nodes starts one.</p>
      )}
    </div>
  );
}
