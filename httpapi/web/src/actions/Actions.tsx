// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Obstacle } from "../api/types";
import { type Action, applies, EMERGENCY_STOP, MENUS, recipients, subject } from "../model/actions";
import { stopping, titlesOf } from "../model/obstacles";
import type { Row } from "../model/row";
import { report } from "../state/notice";
import { may, me } from "../state/session";
import { openDialog, Statement } from "../ui/Dialog";
import { Menu, type MenuItem } from "../ui/Menu";
import { CausesForm } from "./CausesForm";
import { CleanForm } from "./CleanForm";
import { InputsForm, type Order, Refusal } from "./Confirmation";
import { DeployForm } from "./DeployForm";
import { Obstacles } from "./Obstacles";
import { perform } from "./perform";
import { RestoreForm, ShutdownForm, StopForm } from "./StopForms";

const FORMS = {
  causes: CausesForm,
  clean: CleanForm,
  deploy: DeployForm,
  inputs: InputsForm,
  off: ShutdownForm,
  restore: RestoreForm,
  stop: StopForm,
};

async function openFirmwareForm(action: Action, chosen: Row[], rows: Row[]) {
  const { FirmwareForm } = await import("../shell/laterPages");
  openDialog(`${action.label}: ${subject(chosen)}`, <FirmwareForm selected={chosen} candidates={rows} />);
}

async function openFreeForm(order: Order) {
  const { FreeForm } = await import("../shell/laterPages");
  openDialog(`${order.action.label}: ${subject(order.rows)}`, <FreeForm order={order} />);
}

function begin(action: Action, chosen: Row[]) {
  const { rows, refused } = recipients(action, chosen);
  if (chosen.length === 1 && !action.warning && !action.inputs && !action.form) return report(perform(action, chosen));
  if (rows.length === 0 && refused.length > 0)
    return openDialog(
      `${action.label}: ${subject(refused)}`,
      <Statement>
        <Refusal rows={refused} />
      </Statement>,
    );
  if (action.form === "firmware") return report(openFirmwareForm(action, chosen, rows));
  const order = { action, rows, refused, skipped: chosen.length - rows.length - refused.length };
  if (action.form === "free") return report(openFreeForm(order));
  const Form = FORMS[action.form ?? "inputs"];
  openDialog(`${action.label}: ${subject(rows)}`, <Form order={order} />);
}

function itemOf(action: Action, rows: Row[], obstacles: Obstacle[]): MenuItem {
  if (obstacles.length === 0) return { label: action.label, run: () => begin(action, rows) };
  const explain = () =>
    openDialog(
      `${action.label}: ${subject(rows)} would refuse`,
      <Statement>
        <Obstacles obstacles={obstacles} />
      </Statement>,
    );
  return { label: action.label, refusal: titlesOf(obstacles), run: explain };
}

/** The menus of what the user may do with some nodes. The obstacles are those of a single node. */
export function Actions({ rows, obstacles }: { rows: Row[]; obstacles: Obstacle[] }) {
  return (
    <>
      {MENUS.map(({ label, shortcut, actions }) => {
        const allowed = actions.filter((action) => may(action.rule) && (action !== EMERGENCY_STOP || me.value?.system));
        const items = allowed
          .filter((action) => rows.some((row) => applies(action, row)))
          .map((action) => itemOf(action, rows, stopping(action, obstacles)));
        return allowed.length > 0 && <Menu key={label} label={label} shortcut={shortcut} items={items} />;
      })}
    </>
  );
}
