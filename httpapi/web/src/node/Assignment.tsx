// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { allocate, editTraits } from "../api/assignment";
import { request } from "../api/http";
import type { NodeDetail } from "../api/types";
import type { Row } from "../model/row";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Form } from "../ui/Form";
import { Menu } from "../ui/Menu";

function TraitsForm({ row, before }: { row: Row; before: string[] }) {
  const save = ({ traits = "" }) => editTraits(row, before, traits.match(/[^\s,]+/g) ?? []).then(closeDialog);
  return (
    <Form submit="Save" onSubmit={save} onCancel={closeDialog}>
      <label>
        Traits, one on each line. Your own begin with CUSTOM_.
        <textarea name="traits" rows={6} spellcheck={false} defaultValue={before.join("\n")} />
      </label>
    </Form>
  );
}

function AllocateForm({ row }: { row: Row }) {
  async function save({ name }: Record<string, string>) {
    if (!row.resourceClass)
      throw new Error(`${row.name} has no resource class. Set one first: ferrite node set ${row.name} resource_class=CLASS`);
    await allocate(row, name);
    closeDialog();
  }
  return (
    <Form submit="Allocate" onSubmit={save} onCancel={closeDialog}>
      <p>An allocation reserves the node, so that no scheduler takes it. It ends when you release it or undeploy the node.</p>
      <label>
        Name of the allocation
        <input name="name" required autocomplete="off" />
      </label>
    </Form>
  );
}

function ReleaseForm({ uuid, name }: { uuid: string; name: string }) {
  return (
    <Form submit="Release" danger onSubmit={() => request("DELETE", `allocations/${uuid}`).then(closeDialog)} onCancel={closeDialog}>
      <p>The allocation {name} is deleted, and others can take the node.</p>
    </Form>
  );
}

/** The menu for a node's traits and its allocation, whose name is given. */
export function Assignment({ row, node, allocation }: { row: Row; node: NodeDetail; allocation: string }) {
  const forms = {
    "Edit traits": may("node:traits:set") && <TraitsForm row={row} before={node.traits} />,
    Allocate: may("allocation:create") && row.provision === "available" && !node.instance_uuid && <AllocateForm row={row} />,
    "Release allocation": may("allocation:delete") && node.allocation_uuid && <ReleaseForm uuid={node.allocation_uuid} name={allocation} />,
  };
  const items = Object.entries(forms)
    .filter(([, form]) => form)
    .map(([label, form]) => ({ label, run: () => openDialog(`${label}: ${row.name}`, form) }));
  return items.length > 0 ? <Menu label="Assign" items={items} /> : null;
}
