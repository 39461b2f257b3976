// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Obstacle, Plan } from "../api/types";
import type { Action } from "./actions";

/** Returns those of a node's obstacles that stop an action. */
export const stopping = (action: Action, obstacles: Obstacle[]) =>
  obstacles.filter(({ stops = [] }) => stops.some(({ verb, target }) => verb === action.verb && target === action.target));

/** Names obstacles in a few words. */
export const titlesOf = (obstacles: Obstacle[]) => [...new Set(obstacles.map(({ title }) => title))].join(", ");

/** Reports whether every node of a plan refuses the request. */
export const isStopped = (plan?: Plan) => !!plan?.groups.length && plan.groups.every((group) => group.refusal);
