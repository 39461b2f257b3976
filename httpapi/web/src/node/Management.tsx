// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import { announce, report } from "../state/notice";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Form } from "../ui/Form";
import { useAPI } from "../ui/hooks";
import { useKeys } from "../ui/keys";
import { Menu } from "../ui/Menu";

function BootDeviceForm({ uuid }: { uuid: string }) {
  const path = `nodes/${uuid}/management/boot_device`;
  const current = useAPI<{ boot_device: string | null; persistent: boolean | null }>(path);
  const supported = useAPI<{ supported_boot_devices: string[] }>(`${path}/supported`);
  const setting = current.data && `Now: ${current.data.boot_device ?? "not set"}${current.data.persistent ? ", for every boot" : ""}.`;

  async function save({ device, persistent }: Record<string, string>) {
    await request("PUT", path, { boot_device: device, persistent: !!persistent });
    closeDialog();
    announce(`The boot device is ${device}.`);
  }

  return (
    <Form submit="Set boot device" onSubmit={save} onCancel={closeDialog}>
      <p class="muted">{supported.error ?? current.error ?? setting ?? "Asking the BMC…"}</p>
      <label>
        Device
        <select name="device" required>
          {supported.data?.supported_boot_devices.map((device) => (
            <option key={device}>{device}</option>
          ))}
        </select>
      </label>
      <label class="inline">
        <input type="checkbox" name="persistent" />
        For every boot, not only the next
      </label>
    </Form>
  );
}

/** The controls for a node's boot device and identify light. Timed says that the BMC can switch the light off by itself. */
export function Management({ uuid, timed }: { uuid: string; timed: boolean }) {
  const light = (label: string, body: object) => ({
    label,
    run: () => report(request("PUT", `x/nodes/${uuid}/identify`, body), `${label}.`),
  });
  const chooseDevice = () => openDialog("Boot device", <BootDeviceForm uuid={uuid} />);
  useKeys(may("node:set_boot_device") ? { b: chooseDevice } : {});
  return (
    <>
      {may("node:set_boot_device") && (
        <button aria-keyshortcuts="b" onClick={chooseDevice}>
          Boot device
        </button>
      )}
      {may("node:set_indicator_state") && (
        <Menu
          label="Identify"
          shortcut="i"
          items={[
            ...(timed ? [light("Light on for 2 minutes", { seconds: 120 })] : []),
            light("Light on", { state: "on" }),
            light("Light off", { state: "off" }),
          ]}
        />
      )}
    </>
  );
}
