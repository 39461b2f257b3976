// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// None of these calls may compile: the compiler reports each directive that is not followed by an error.

import type { Client } from "openapi-fetch";
import type { components, paths } from "./api.js";

declare const api: Client<paths>;
declare const any: components["schemas"];
const selector = "n1";
const params = { path: { node: "n1" } };

// @ts-expect-error: there is no such verb.
api.POST("/v1/x/bulk", { body: { selector, verb: "powr", target: "power on" } });
// @ts-expect-error: a target is a word.
api.POST("/v1/x/bulk", { body: { selector, verb: "power", target: 7 } });
// @ts-expect-error: the target belongs to another verb.
api.POST("/v1/x/bulk", { body: { selector, verb: "power", target: "active" } });
// @ts-expect-error: the patch is missing.
api.POST("/v1/x/bulk", { body: { selector, verb: "patch" } });
// @ts-expect-error: the url is missing.
api.POST("/v1/x/bulk", { body: { selector, verb: "firmware", args: { component: "bios" } } });
// @ts-expect-error: a VLAN is a number.
api.POST("/v1/x/nodes/{node}/deploy", { params, body: { image: "tiny", vlan: "7" } });
// @ts-expect-error: this route takes no key.
api.DELETE("/v1/nodes/{node}", { params: { ...params, header: { "Idempotency-Key": "k" } } });

// @ts-expect-error: there is no such state.
any.Node.provision_state === "deployed";
// @ts-expect-error: there is no such state.
any.States.power_state === "on";
// @ts-expect-error: there is no such state.
any.Allocation.state === "failed";
// @ts-expect-error: there is no such state.
any.Job.state === "done";
// @ts-expect-error: there is no such code.
any.JobNode.code === "oops";
// @ts-expect-error: there is no such code.
any.ErrorDetails.code === "oops";
// @ts-expect-error: there is no such code.
any.WatchError.error_code === "oops";
