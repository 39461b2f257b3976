// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { text } from "./format";
import { type Place, placeOf } from "./place";
import { phaseOf, type Status, statusOf } from "./status";

/** The fields that the dashboard keeps for every node, apart from those of its place. */
export const ROW_FIELDS = [
  "name",
  "power_state",
  "target_power_state",
  "provision_state",
  "maintenance",
  "maintenance_reason",
  "fault",
  "last_error",
  "conductor",
  "owner",
  "resource_class",
  "driver",
  "instance_name",
  "chassis_uuid",
  "console_enabled",
];

/** The names of the fields that hold a node's place. */
export type PlaceFields = Record<keyof Place, string>;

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
  fault = "";
  error = "";
  conductor = "";
  owner = "";
  resourceClass = "";
  driver = "";
  instance = "";
  console = false;
  /** Seconds since the BMC confirmed the power state, as of the last poll. */
  age: number | null = null;
  /** Whether the power sync has missed several rounds. */
  overdue = false;
  status: Status = "unknown";
  phase: Status = "unknown";

  constructor(readonly uuid: string) {}

  /** Replaces the row's fields and reports whether its name or place changed. */
  update(field: (name: string) => unknown, places: PlaceFields): boolean {
    const name = text(field("name")) || this.uuid;
    const recorded = { site: text(field(places.site)), rack: text(field(places.rack)), unit: Number(text(field(places.unit))) };
    const { site, rack, unit } = placeOf(recorded, name, text(field("chassis_uuid")));
    const moved = name !== this.name || site !== this.site || rack !== this.rack || unit !== this.unit;
    this.name = name;
    this.site = site;
    this.rack = rack;
    this.unit = unit;
    const power = text(field("power_state"));
    if (power !== this.power) this.overdue = false;
    this.power = power;
    this.targetPower = text(field("target_power_state"));
    this.provision = text(field("provision_state"));
    this.maintenance = field("maintenance") === true;
    this.maintenanceReason = text(field("maintenance_reason"));
    this.fault = text(field("fault"));
    this.error = text(field("last_error"));
    this.conductor = text(field("conductor"));
    this.owner = text(field("owner"));
    this.resourceClass = text(field("resource_class"));
    this.driver = text(field("driver"));
    this.instance = text(field("instance_name"));
    this.console = field("console_enabled") === true;
    this.phase = phaseOf(this.provision);
    this.status = statusOf(this);
    this.version++;
    return moved;
  }

  /** Records the age of the power state, given the power sync's interval in seconds (0 if it is off). */
  confirm(age: number | null, interval: number) {
    const synced = interval > 0 && !this.maintenance && this.provision !== "enroll" && this.phase !== "moving";
    this.age = age;
    this.overdue = synced && age !== null && age > Math.max(3 * interval, 30);
    this.status = statusOf(this);
  }
}
