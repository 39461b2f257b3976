// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type Fields, uuidOf } from "./columns";
import { text } from "./format";
import { UNKNOWN_MACHINE } from "./hardware";
import type { Health } from "./health";
import { type Place, placeOf } from "./place";
import { type Phase, phaseOf, powerStatus, type Status } from "./status";

/** The fields that the dashboard keeps for every node. */
export const ROW_FIELDS = [
  "name",
  "power_state",
  "target_power_state",
  "provision_state",
  "maintenance",
  "maintenance_reason",
  "kept_off_reason",
  "stayed_off",
  "fault",
  "last_error",
  "conductor",
  "owner",
  "resource_class",
  "driver",
  "deploy_interface",
  "inspect_interface",
  "instance_name",
  "chassis_uuid",
  "console_enabled",
  "place.site",
  "place.rack",
  "place.unit",
];

const NOTHING_FETCHED: Readonly<Record<string, string | string[] | undefined>> = {};

/** The causes of a machine without problems. */
export const NO_CAUSES: readonly string[] = [];

/** One node of the fleet. Rows are updated in place, so the map's layout survives changes of state. */
export class Row implements Place {
  /** The position in the fleet's order of names. */
  index = 0;
  /** Counts updates, so that a page can follow one node. */
  version = 0;
  /** The node's name, or its UUID if it has none. */
  name = "";
  site = "";
  rack = "";
  unit = 0;
  power = "";
  targetPower = "";
  provision = "";
  maintenance = false;
  maintenanceReason = "";
  /** The reasons of the emergency stops that keep the machine off, or "". */
  keptOff = "";
  /** Whether the machine ran before a stop or a power failure, and has not been started again. */
  stayedOff = false;
  fault = "";
  error = "";
  conductor = "";
  owner = "";
  resourceClass = "";
  driver = "";
  deployInterface = "";
  inspectInterface = "";
  instance = "";
  console = false;
  /** The host of the BMC. It is undefined until it has been read, which happens after the first paint. */
  bmc: string | undefined = undefined;
  /** The hardware, which is read together with the BMC's host. */
  machine = UNKNOWN_MACHINE;
  /** Further fields by name, as of the last poll: those that a column or the filter has asked for. */
  fetched = NOTHING_FETCHED;
  /** The name of the node's allocation, as of the last search. */
  allocation = "";
  /** The health as of the last poll. It is undefined until it has been read. */
  health: Health | undefined = undefined;
  /** The causes of the machine's problems as of the last poll, the worst first. */
  causes = NO_CAUSES;
  /** Those of them that are critical and not acknowledged. */
  alarms = NO_CAUSES;
  /** The causes of its problems that nobody has acknowledged. */
  unacknowledged = NO_CAUSES;
  /** Seconds since the BMC confirmed the power state, as of the last poll. */
  age: number | null = null;
  /** Whether the power sync has missed several rounds. */
  overdue = false;
  /** When this page last saw the node in a state that the power sync skips, by performance.now(). */
  skippedAt: number | undefined = undefined;
  status: Status = "unknown";
  phase: Phase = "unknown";

  /** The id is the UUID without hyphens, because few of the UUIDs are ever shown. */
  constructor(readonly id: string) {}

  get uuid() {
    return uuidOf(this.id);
  }

  /** Whether the node is known to be in maintenance. The API also shows that for any available node that is kept off. */
  get held() {
    return this.maintenance && !(this.keptOff && this.provision === "available" && !this.fault);
  }

  private get synced() {
    return !this.held && this.provision !== "enroll" && this.phase !== "moving";
  }

  /** Replaces the row's fields and reports whether its name or place changed. */
  update(fields: Fields): boolean {
    const name = text(fields.name) || this.uuid;
    const recorded = { site: text(fields["place.site"]), rack: text(fields["place.rack"]), unit: Number(text(fields["place.unit"])) };
    const { site, rack, unit } = placeOf(recorded, name, text(fields.chassis_uuid));
    const moved = name !== this.name || site !== this.site || rack !== this.rack || unit !== this.unit;
    this.name = name;
    this.site = site;
    this.rack = rack;
    this.unit = unit;
    if (this.version && !this.synced) this.skippedAt = performance.now();
    const power = text(fields.power_state);
    if (power !== this.power) this.overdue = false;
    this.power = power;
    this.targetPower = text(fields.target_power_state);
    this.provision = text(fields.provision_state);
    this.maintenance = fields.maintenance === true;
    this.maintenanceReason = text(fields.maintenance_reason);
    this.keptOff = text(fields.kept_off_reason);
    this.stayedOff = text(fields.stayed_off) === "true";
    this.fault = text(fields.fault);
    this.error = text(fields.last_error);
    this.conductor = text(fields.conductor);
    this.owner = text(fields.owner);
    this.resourceClass = text(fields.resource_class);
    this.driver = text(fields.driver);
    this.deployInterface = text(fields.deploy_interface);
    this.inspectInterface = text(fields.inspect_interface);
    this.instance = text(fields.instance_name);
    this.console = fields.console_enabled === true;
    this.phase = phaseOf(this.provision);
    this.status = statusOf(this);
    this.version++;
    return moved;
  }

  /** Records the age of the power state, given the power sync's interval in seconds (0 if it is off). */
  confirm(age: number | null, interval: number) {
    // The BMC was not asked while the sync skipped the node, so that time does not count.
    const syncedFor = this.skippedAt === undefined ? Infinity : (performance.now() - this.skippedAt) / 1000;
    this.age = age;
    this.overdue = interval > 0 && this.synced && age !== null && Math.min(age, syncedFor) > Math.max(3 * interval, 30);
    this.status = statusOf(this);
  }
}

/** Gives a node exactly one state. Maintenance set by an operator hides a failure, because somebody has seen it. */
function statusOf(row: Row): Status {
  if (row.fault) return "fault";
  // Somebody may take this mark as leave to open the machine, so it needs a machine that is known to be off.
  const stopped = row.keptOff && row.power === "power off" && !row.overdue;
  if (stopped && (row.held || row.phase !== "fault")) return "stopped";
  if (row.held) return "held";
  if (row.phase === "fault") return "fault";
  if (row.targetPower || row.phase === "moving") return "moving";
  return row.overdue ? "unknown" : powerStatus(row.power);
}
