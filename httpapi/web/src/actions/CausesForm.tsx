// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import type { MaintenanceCause, NodeObstacles } from "../api/types";
import { announce } from "../state/notice";
import { closeDialog } from "../ui/Dialog";
import { Form } from "../ui/Form";
import { useAPI } from "../ui/hooks";
import { InputsForm, type Order } from "./Confirmation";
import { causeText } from "./Obstacles";
import { perform } from "./perform";

function OneNode({ order: { action, rows } }: { order: Order }) {
  // The causes are read once, so that none takes the place of the one that the user is choosing.
  const { data, error } = useAPI<NodeObstacles>(`x/nodes/${rows[0].uuid}/obstacles`);
  const causes = data?.obstacles.flatMap((obstacle) => obstacle.causes ?? []) ?? [];
  const [picked, setPicked] = useState<MaintenanceCause>();
  const chosen = causes.length === 1 ? causes[0] : picked;
  const mayBeInUse = chosen?.kind === "may_be_in_use";

  async function end() {
    await perform(action, rows, { kind: chosen!.kind, reason: chosen!.reason, even_if_in_use: mayBeInUse });
    if (causes.length > 1) announce(`One cause has ended. ${rows[0].name} stays in maintenance.`);
    closeDialog();
  }

  return (
    <Form submit={mayBeInUse ? "Clear it anyway" : "End it"} danger={mayBeInUse} disabled={!chosen} onCancel={closeDialog} onSubmit={end}>
      {error && <p class="error">{error}</p>}
      {data && causes.length === 0 && <p>The conductor names no cause of a maintenance.</p>}
      {causes.length > 1 && <p>Choose the cause that ends. The node stays in maintenance for the others.</p>}
      {causes.map((cause) => (
        <label class="inline cause">
          <input type="radio" name="cause" checked={cause === chosen} onChange={() => setPicked(cause)} />
          {causeText(cause)}
        </label>
      ))}
      {mayBeInUse && <p class="error">Check the machine first. Without maintenance, anybody can deploy it, which overwrites its system.</p>}
    </Form>
  );
}

/** The dialog that ends a maintenance. For one node it lists the causes, and for several their plan does. */
export const CausesForm = ({ order }: { order: Order }) =>
  order.rows.length === 1 ? <OneNode order={order} /> : <InputsForm order={order} />;
