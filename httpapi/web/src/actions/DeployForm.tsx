// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, isRepeat } from "../api/changes";
import { request } from "../api/http";
import type { Deployed, Image, NodeDetail } from "../api/types";
import { text } from "../model/format";
import type { Row } from "../model/row";
import { closeDialog, Statement } from "../ui/Dialog";
import { Facts } from "../ui/Facts";
import { Field } from "../ui/Form";
import { useAPI, useShown } from "../ui/hooks";
import { TextFile } from "../ui/TextFile";
import { Confirmation, type Order } from "./Confirmation";
import { Address, RootDisk } from "./DeployFields";
import { perform, pick, type Values } from "./perform";

// The choices besides the named images, whose names have no colon.
const BY_URL = ":url";
const AS_SET = ":set";

const KEYS = ["checksum", "ssh_keys", "user_data", "hostname", "root_disk", "ip", "gateway", "dns", "mac"];

const pathOf = (row: Row) => `x/nodes/${row.uuid}/deploy`;

function Outcome({ deployed: { unchanged, hostname, root_disk, connect } }: { deployed: Deployed }) {
  return (
    <Statement>
      <p role="status">
        {unchanged
          ? "The node already runs this image, so nothing was changed."
          : "The deployment has started. You can connect once the node is active and has booted."}
      </p>
      <Facts
        facts={[
          ["Host name", hostname],
          ["Root disk", root_disk],
          ["Connect", connect],
        ]}
      />
      {!connect && <p class="muted">The node has no static address. Look for its lease on your DHCP server.</p>}
    </Statement>
  );
}

/** The dialog that installs an image. It checks the request first, and shows the server's warnings before a disk is overwritten. */
export function DeployForm({ order }: { order: Order }) {
  const { action, rows } = order;
  const only = rows.length === 1 ? rows[0] : undefined;
  const node = useAPI<NodeDetail>(!!only && `nodes/${only.uuid}`).data;
  const catalog = useAPI<{ images: Image[] }>("x/images");
  const [image, setImage] = useState("");
  const [warnings, setWarnings] = useState<string[]>([]);
  const [deployed, setDeployed] = useState<Deployed>();
  const shown = useShown();

  async function passesCheck(deployment: object) {
    const sample = rows.find((row) => !row.maintenance) ?? rows[0];
    const check = await request<Deployed>("POST", pathOf(sample), { ...deployment, dry_run: true });
    // The user may have canceled during the check.
    if (!shown.current) return false;
    setWarnings(check.warnings);
    return check.warnings.every((warning) => warnings.includes(warning));
  }

  async function deploy(values: Values) {
    if (image === AS_SET) return perform(action, rows, {}, values).then(closeDialog);
    if (/PRIVATE KEY|PuTTY-User-Key/.test(values.ssh_keys ?? ""))
      throw new Error("This is a private key, and it was not sent. Use the public key, whose file name ends in .pub.");
    const deployment = { image: values.url ?? image, ...pick(values, KEYS) };
    if (!isRepeat() && !(await passesCheck(deployment))) return;
    if (only) setDeployed(await change<Deployed>("POST", pathOf(only), deployment));
    else await perform(action, rows, { deployment }, values).then(closeDialog);
  }

  function planArgs(values: Values) {
    if (image === AS_SET) return {};
    const source = image === BY_URL ? values.url : image;
    // "smallest" leaves room for a config drive, whose content the plan does not get.
    const drive = values.root_disk === "smallest" && ["ssh_keys", "user_data", "hostname"].some((key) => values[key]);
    return source
      ? { deployment: { image: source, ...pick(values, ["checksum", "root_disk"]), assume_drive: drive || undefined } }
      : undefined;
  }

  if (deployed) return <Outcome deployed={deployed} />;
  return (
    <Confirmation order={order} submit={warnings.length ? "Deploy anyway" : undefined} planArgs={planArgs} onSubmit={deploy}>
      <label>
        Image
        <select name="image" required value={image} onChange={(event) => setImage(event.currentTarget.value)}>
          <option value="">Choose…</option>
          {catalog.data?.images.map(({ name, cache }) => (
            <option key={name} value={name}>
              {cache === "cached" ? `${name} (cached)` : name}
            </option>
          ))}
          <option value={BY_URL}>An image at a URL</option>
          <option value={AS_SET}>What is already set on the node</option>
        </select>
        {catalog.error ??
          (catalog.data?.images.length === 0 && (
            <span>
              No image has a name yet. Add one with <code>ferrite image create</code>.
            </span>
          ))}
      </label>
      {image === AS_SET && <Facts facts={[["Image", node && (text(node.instance_info.image_source) || "none")]]} />}
      {image === BY_URL && (
        <div class="fields">
          <Field name="url" label="Image URL" type="url" required />
          <Field name="checksum" label="SHA-256, SHA-512 or URL of the sums" />
        </div>
      )}
      <div class="form" hidden={image === AS_SET} onInput={() => setWarnings([])}>
        <TextFile name="ssh_keys" label="Public SSH keys, one on each line" placeholder="ssh-ed25519 AAAA…" />
        <TextFile name="user_data" label="User data" placeholder="#cloud-config" />
        <Field
          name="hostname"
          label={only ? "Host name" : "Host name, with {name} for each node's name"}
          placeholder={only?.name ?? "{name}"}
        />
        <RootDisk row={only} node={node} />
        {only ? (
          <Address row={only} node={node} />
        ) : (
          <p class="muted">Each node gets its stored address, or uses DHCP. Its page shows where to connect.</p>
        )}
      </div>
      {warnings.map((warning) => (
        <p key={warning} class="error" role="alert">
          Warning: {warning}
        </p>
      ))}
    </Confirmation>
  );
}
