// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The parts of the API's answers that the dashboard reads.

export interface Me {
  user: string;
  role: string;
  system: boolean;
  project?: string;
  auth: string;
  rules: string[];
  /** Why the role may be too low, or that blocks of persons may be lost. */
  warning?: string;
  sync_power_state_interval: number;
}

export interface Change {
  kind: string;
  uuid: string;
  fields?: Record<string, unknown>;
  removed?: boolean;
}

export interface WatchMessage {
  revision: number;
  placement: string;
  changes: Change[];
  error?: { code: number; message: string };
}

export interface NodeDetail {
  description: string | null;
  lessee: string | null;
  instance_uuid: string | null;
  allocation_uuid: string | null;
  conductor_group: string;
  boot_mode: string | null;
  console_interface: string;
  management_interface: string;
  protected: boolean;
  protected_reason: string | null;
  retired: boolean;
  traits: string[];
  sensor_health_sensors: string[] | null;
  power_confirmed_at: string | null;
  properties: Record<string, unknown>;
  network_data: Record<string, unknown> | null;
  extra: Record<string, unknown>;
  driver_info: Record<string, unknown>;
  instance_info: Record<string, unknown>;
  driver_internal_info?: { installer?: { kernel?: string; iso?: string; stage: string } };
}

export interface Allocation {
  uuid: string;
  name: string | null;
  node_uuid: string | null;
  state: string;
  last_error: string | null;
}

export interface Runbook {
  uuid: string;
  name: string;
  description: string | null;
  traits: string[];
  steps: { interface: string; step: string; order: number }[];
}

export interface Hardware {
  vendor: string;
  model: string;
  serial: string;
  cpus: number;
  cpu_model: string;
  architecture: string;
  memory_mb: number;
  disks: { name: string; model: string; serial: string; wwn: string; size: number; type: string; transport?: string }[];
  nics: { name: string; mac: string; speed_mbps: number; switch: string; switch_port: string }[];
  accelerators: { vendor: string; model: string; pci_id: string; pci_address: string }[];
  firmware: { component: string; version: string; device: string }[];
  components?: { name: string; label: string; version: string; pending: string; read_only: boolean; stale: boolean }[];
  /** The lists that may lack something. */
  unknown?: string[];
  board_id?: string;
  missing: string[];
  inspected_at?: string;
  read_at?: string;
}

/** Nodes that cannot be updated for one reason. */
export interface Refused {
  reason: string;
  count: number;
  nodes: string;
}

export interface FirmwareVersion {
  version: string;
  count: number;
  nodes: string;
  odd: boolean;
  updatable: number;
  updatable_nodes: string;
  /** Why the other nodes cannot be updated. */
  refusals?: Refused[];
}

export interface FirmwareGroup {
  vendor: string;
  model: string;
  component: string;
  device: string;
  count: number;
  versions: FirmwareVersion[];
  read_only?: boolean;
}

export interface FirmwareReport {
  groups: FirmwareGroup[];
  unknown: { count: number; nodes: string };
  incomplete?: { count: number; nodes: string };
}

export interface Image {
  name: string;
  cache: string;
}

export interface Deployed {
  unchanged: boolean;
  hostname: string;
  root_disk: string;
  connect: string;
  warnings: string[];
}

export interface Sensor {
  sensor_id: string;
  name: string;
  type: string;
  value: number | null;
  unit: string | null;
  status: string;
  states: string[];
  reason: string | null;
}

/** An entry of a BMC's event log. */
export interface LogEntry {
  id: number;
  time: string | null;
  record_type: number;
  sensor_id: string | null;
  sensor_type: string | null;
  event: string | null;
  asserted: boolean;
  /** Only Redfish has these two. */
  entry_id?: string;
  severity?: string;
}

export interface Job {
  uuid: string;
  verb: string;
  target?: string;
  state: string;
  reason?: string;
  user?: string;
  wave: number;
  waves: number;
  wave_size: number;
  /** The pause between waves, in seconds. */
  interval: number;
  next_wave_at?: string;
  /** With it, each wave waits until it is continued. */
  wave_check?: "before" | "after";
  waiting_wave?: number;
  waiting_until?: string;
  wait: boolean;
  dry_run: boolean;
  created_at: string;
  retried_by?: string;
  finished_at?: string;
  /** Whether it is an emergency stop. */
  keeps_off?: boolean;
  stop_reason?: string;
  counts: Record<"total" | "pending" | "running" | "succeeded" | "failed" | "unconfirmed" | "skipped", number>;
}

/** What a request would cost. Package client documents the fields. */
export interface Plan {
  as_of: string;
  in_use: number;
  lost: number;
  groups: PlanGroup[];
  /** Why no job would start: its image is for machines that differ. */
  refusal?: string;
  warnings: string[];
  notices?: { count: number; asks?: boolean }[];
  text: {
    summary?: string;
    losses: { group: number; sentence: string; caveat?: string }[];
    started?: string;
    spared?: string[];
    refused?: string;
  };
}

/** The next steps of nodes, by their UUIDs. */
export interface Advice {
  advice: Record<string, { text: string; command?: string } | undefined>;
}

export interface PlanGroup {
  nodes: string;
  count: number;
  in_use: boolean;
  stops_system: boolean;
  starts?: boolean;
  destroys_data: boolean;
  disks: { fate: string; protected: boolean; name: string; model: string; size_bytes: number; serial: string; transport: string }[];
  members?: { node: string; serials: string[] }[];
  firmware: string[];
  warnings: string[];
  refusal: string;
  obstacles?: Obstacle[];
  unchanged?: boolean;
}

export interface JobNode {
  unchanged?: boolean;
  uuid?: string;
  name?: string;
  state: string;
  code?: string;
  error?: string;
  /** The error in an operator's words, if those differ. */
  message?: string;
}

export interface Member {
  name: string;
  state: string;
  role: string;
  api: string;
  version: string;
  conductor_group: string;
  lag: number;
  nodes: number;
  problem?: string;
}

export interface Cluster {
  conductor: string;
  quorum: boolean;
  survives: number;
  advice: string;
  warnings: string[] | null;
  nodes: number;
  members: Member[];
}

export interface ConsoleSummary {
  uuid: string;
  name: string;
  state: string;
  lines: string[] | null;
  matches?: { text: string }[] | null;
  match_count: number;
}

export interface ConsoleList {
  total: number;
  matched: number;
  consoles: ConsoleSummary[];
  missing?: string[];
}

/** One reason why a node refuses requests. */
export interface Obstacle {
  kind: string;
  title: string;
  other_node_uuid?: string;
  reason: string;
  since?: string;
  ends: string;
  command?: string;
  /** The requests that it stops, named as in a job. */
  stops?: { verb: string; target?: string }[];
  causes?: Cause[];
}

/** One of the things that keep a node in maintenance, or its machine off. */
export interface Cause {
  kind: string;
  title: string;
  author?: string;
  reason: string;
  since?: string;
  /** In a list for several nodes: how many have it. */
  count?: number;
}

/** The causes of one kind of obstacle, for several nodes. */
export interface Causes {
  causes: Cause[];
  omitted?: number;
}

/** All obstacles of a node, the most serious first. */
export interface NodeObstacles {
  node_uuid: string;
  obstacles: Obstacle[];
}

/** Whether the data folder may be older than the machines. */
export interface Doubt {
  open: boolean;
  evidence: { found_at: string }[];
}

/** The hourly limit on teardowns. */
export interface TeardownLimit {
  tripped: boolean;
  tripped_at?: string;
}
