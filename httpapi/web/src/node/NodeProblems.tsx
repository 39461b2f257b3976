// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { worstFirst } from "../model/health";
import { ProblemLine } from "../problems/ProblemLine";
import { useProblems } from "../problems/useProblems";

/** A machine keeps no more problems than this. */
const LIMIT = 24;

/** What is broken in one machine, the worst first. */
export function NodeProblems({ uuid }: { uuid: string }) {
  const { data, error } = useProblems({ selector: uuid }, LIMIT);
  if (!data?.causes.length && !error) return null;
  return (
    <section class="node-problems" aria-label="Problems" tabIndex={0}>
      {error && <p class="note">The machine's problems could not be read. {error}</p>}
      <ul>
        {worstFirst(data?.causes ?? []).flatMap(({ problems, newest }) =>
          problems.map((problem) => (
            <ProblemLine key={problem.id} problem={problem} until={newest}>
              <strong>{problem.cause}</strong>
            </ProblemLine>
          )),
        )}
      </ul>
    </section>
  );
}
