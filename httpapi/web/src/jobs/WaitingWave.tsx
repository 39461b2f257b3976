// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import type { Job, JobNode } from "../api/types";
import { dateTime } from "../model/format";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Form } from "../ui/Form";
import { useAPI } from "../ui/hooks";

const SHOWN = 20;

/** The question keeps its wave, so that a late answer starts no other. */
function ContinueForm({ id, wave }: { id: string; wave: number }) {
  const { data } = useAPI<{ nodes: JobNode[]; next?: string }>(`x/bulk/${id}/nodes?wave=${wave}&limit=${SHOWN}`);

  async function send() {
    await request("POST", `x/bulk/${id}/continue`, { wave });
    closeDialog();
  }

  return (
    <Form submit="Continue" onCancel={closeDialog} onSubmit={send}>
      <p class="mono">
        {data?.nodes.map((node) => node.name || node.uuid).join(", ")}
        {data?.next && " and more"}
      </p>
      <p>These nodes get the request. Check first that they are drained{wave > 1 && ", and that the last wave is back in service"}.</p>
      <p>
        A command with <code>--before</code> or <code>--after</code> may be doing that now, and then continues the job by itself.
      </p>
    </Form>
  );
}

/** Says until when a job waits, and offers to continue it. */
export function WaitingWave({ job: { uuid, waiting_wave: wave, waiting_until: until } }: { job: Job }) {
  if (!wave || !until) return null;
  return (
    <div class="buttons">
      {may("bulk:create") && (
        <button class="push" onClick={() => openDialog(`Start wave ${wave}`, <ContinueForm id={uuid} wave={wave} />)}>
          Continue with wave {wave}
        </button>
      )}
      <span class="muted">Unless it is continued, the job is canceled on {dateTime(until)}.</span>
    </div>
  );
}
