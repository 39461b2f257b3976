// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { count } from "./format";
import type { Row } from "./row";
import VERB_STATES from "./verbStates.json";

/** A value that an action asks for. */
export interface Input {
  name: string;
  label: string;
  type?: "url" | "password";
  pattern?: string;
  required?: boolean;
  autocomplete?: string;
}

/** A request for one node or many. Verb and target are those of a bulk job. */
export interface Action {
  label: string;
  verb: "power" | "provision" | "maintenance" | "patch" | "delete" | "firmware";
  target?: string;
  /** Arguments that the action always has. */
  args?: Record<string, boolean>;
  /** What a patch changes. */
  sets?: "image" | "login";
  /** The policy rule that the server checks. */
  rule: string;
  /** What the action interrupts or destroys. An action with a warning needs confirmation. */
  warning?: string;
  /** Whether the action can destroy data on the disks. Only the conductor's plan says whether it will. */
  disks?: true;
  inputs?: Input[];
  /** The dialog of an action that needs more than inputs. */
  form?: "causes" | "clean" | "deploy" | "firmware" | "free" | "off" | "restore" | "stop";
  /** The provision states in which the action is offered; all if omitted. The server has the last word. */
  from?: string[];
}

const power = (label: string, target: string, warning?: string): Action => ({
  label,
  verb: "power",
  target,
  rule: "node:set_power_state",
  warning,
});

/** A Go test compares the states of each verb with node/fsm.go. */
const provision = (label: string, target: keyof typeof VERB_STATES, warning?: string): Action => ({
  label,
  verb: "provision",
  target,
  rule: "node:set_provision_state",
  from: VERB_STATES[target],
  warning,
});

/** The update of one firmware component, which is a job even for one node. */
export const UPDATE_FIRMWARE: Action = {
  label: "Update firmware",
  verb: "firmware",
  rule: "node:set_provision_state",
  from: ["available", "manageable", "active"],
  warning: "The firmware is overwritten and the machine may reboot. The disks are not erased. An available node is taken out meanwhile.",
  form: "firmware",
};

/** A power-off that keeps machines off. No obstacle stops it. */
export const EMERGENCY_STOP: Action = {
  ...power("Emergency stop", "power off", "The machines are switched off, and nobody can start them until their power is restored."),
  form: "stop",
};

/** The end of one reason of an emergency stop. */
export const RESTORE_POWER: Action = {
  ...power("Restore power", "restore", "One reason ends. Machines without another may run again, and those that ran before are started."),
  form: "restore",
};

/** The action menus with their shortcuts. */
export const MENUS: { label: string; shortcut: string; actions: Action[] }[] = [
  {
    label: "Power",
    shortcut: "p",
    actions: [
      power("Power on", "power on"),
      power("Power off", "power off", "Power is cut without a shutdown."),
      power("Reboot", "rebooting", "Power is cycled without a shutdown."),
      { ...power("Soft power off", "soft power off", "The operating system shuts down."), form: "off" },
      power("Soft reboot", "soft rebooting", "The operating system restarts."),
      EMERGENCY_STOP,
      RESTORE_POWER,
    ],
  },
  {
    label: "Provision",
    shortcut: "v",
    actions: [
      provision("Manage", "manage"),
      provision("Inspect", "inspect", "Inspection may reboot the machine."),
      { ...provision("Provide", "provide", "Automated cleaning can erase all disks."), disks: true },
      {
        ...provision("Clean", "clean", "The machine may reboot, and erased data cannot be recovered."),
        disks: true,
        form: "clean",
      },
      {
        label: "Set image",
        verb: "patch",
        sets: "image",
        rule: "node:update_instance_info",
        from: ["available", "active", "deploy failed", "error"],
        inputs: [
          { name: "image", label: "Image URL", type: "url", required: true },
          { name: "checksum", label: "SHA-256 or SHA-512", pattern: "([0-9a-fA-F]{64}){1,2}", required: true },
        ],
      },
      {
        ...provision("Deploy", "active", "This can overwrite the root disk."),
        form: "deploy",
        disks: true,
      },
      {
        ...provision("Rebuild", "rebuild", "This can overwrite the root disk with the node's image."),
        disks: true,
      },
      {
        ...provision("Rescue", "rescue", "The machine reboots into the rescue system."),
        inputs: [{ name: "rescue_password", label: "Rescue password", type: "password", required: true }],
      },
      provision("Unrescue", "unrescue", "The machine reboots into its instance."),
      provision("Unhold", "unhold"),
      provision("Abort", "abort", "The remaining steps are not run."),
      {
        ...provision("Undeploy", "deleted", "The instance is destroyed, and automated cleaning can erase all disks."),
        disks: true,
      },
      {
        label: "Delete",
        verb: "delete",
        rule: "node:delete",
        from: ["enroll", "manageable", "available", "adopt failed"],
        warning: "The record is deleted with its ports and timeline.",
      },
    ],
  },
  {
    label: "Maintenance",
    shortcut: "m",
    actions: [
      {
        label: "Set maintenance",
        verb: "maintenance",
        target: "on",
        rule: "node:set_maintenance",
        inputs: [{ name: "reason", label: "Reason" }],
      },
      {
        label: "Clear maintenance",
        verb: "maintenance",
        target: "off",
        rule: "node:clear_maintenance",
        form: "causes",
      },
      {
        label: "Free after a restore",
        verb: "maintenance",
        target: "off",
        args: { restore_hold: true },
        rule: "node:clear_maintenance",
        warning: "A machine that was deployed since the backup and is off looks free, so first adopt any that is in use.",
        form: "free",
      },
      UPDATE_FIRMWARE,
      {
        label: "Set BMC login",
        verb: "patch",
        sets: "login",
        rule: "node:update:driver_info",
        warning: "This replaces the stored login. The account on the BMC does not change.",
        inputs: [
          { name: "username", label: "BMC user", required: true },
          { name: "password", label: "BMC password", type: "password", required: true, autocomplete: "new-password" },
        ],
      },
    ],
  },
];

/** Reports whether a node's provision state allows an action. */
export const applies = (action: Action, row: Row) => action.from?.includes(row.provision) ?? true;

/** Reports whether a node's deploy interface only goes through the states, and neither writes nor erases a disk. */
export const leavesDisks = (row: Row) => row.deployInterface === "fake" || row.deployInterface === "noop";

/** Splits the chosen nodes into those that get an action, and those whose interfaces cannot inspect. */
export function recipients(action: Action, chosen: Row[]): { rows: Row[]; refused: Row[] } {
  const allowed = chosen.filter((row) => applies(action, row));
  const unable = (row: Row) => action.target === "inspect" && row.inspectInterface === "no-inspect";
  return { rows: allowed.filter((row) => !unable(row)), refused: allowed.filter(unable) };
}

/** Reports whether an action can cost a machine its data, its firmware or its running system. */
export const canHarm = (action: Action) => !!action.warning && action.verb !== "patch";

/** Reports whether the user must type to confirm. One machine's power is switched with a click, and so is a flow aborted. */
export function needsTyping(action: Action, rows: Row[]): boolean {
  if (rows.length !== 1) return !!action.warning && rows.length > 1;
  const reboots = ["inspect", "rescue", "unrescue"].includes(action.target ?? "") && rows[0].power !== "power off";
  return !!action.disks || action.verb === "firmware" || reboots;
}

/** Names one node, or counts several. */
export const subject = (rows: Row[]) => (rows.length === 1 ? rows[0].name : count(rows.length, "node"));

/** Names a job's request as the menus do. */
export function requestLabel(verb: string, target?: string): string {
  if (verb === "patch") return "Update";
  if (verb === "baseline") return `Apply baseline ${target}`;
  return MENUS.flatMap((menu) => menu.actions).find((action) => action.verb === verb && action.target === target)?.label ?? target ?? verb;
}

/** Builds the JSON patch that sets a node's image. */
export function imagePatch({ image, checksum }: Record<string, string>) {
  const add = (key: string, value: string) => ({ op: "add", path: `/instance_info/${key}`, value });
  // Removing a missing key is an error, so facts about a previous image are added first.
  const drop = (key: string) => [add(key, ""), { op: "remove", path: `/instance_info/${key}` }];
  return [
    add("image_source", image),
    add("image_os_hash_algo", checksum.length === 64 ? "sha256" : "sha512"),
    add("image_os_hash_value", checksum.toLowerCase()),
    ...drop("image_name"),
    ...drop("image_user"),
    ...drop("image_checksum"),
    ...drop("image_disk_format"),
    ...drop("ironic_ramdisk_deploy"), // would boot the previous instance's ramdisk instead of writing this image
  ];
}

/** Builds the JSON patch that sets a BMC login. Its keys have the same prefix as the BMC address among the keys of driver_info. */
export function loginPatch(keys: string[], login: Record<string, string>) {
  const addresses = keys.filter((key) => /^[a-z]+_address$/.test(key));
  if (addresses.length !== 1) throw new Error(`Wanted one BMC address in driver_info, found ${addresses.length}. Use "ferrite node set".`);
  const [prefix] = addresses[0].split("_");
  return Object.entries(login).map(([key, value]) => ({ op: "add", path: `/driver_info/${prefix}_${key}`, value }));
}

/** The API takes bodies of 1 MB, which hold about this many UUIDs. */
const MAX_UUIDS = 25_000;

/** Builds a selector for exactly these nodes. It prefers UUIDs, which cannot pass to another node. */
export function selectorOf(rows: Row[]): string {
  return rows.map((row) => (rows.length > MAX_UUIDS && /^[\w.-]+$/.test(row.name) ? row.name : row.uuid)).join(",");
}
