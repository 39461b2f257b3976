// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The pages and forms that are loaded on first use, which keeps the first page below 150 KB. None of them works without a conductor.

export { FirmwareForm } from "../actions/FirmwareForm";
export { FreeForm } from "../actions/FreeForm";
export { ConsolesPage } from "../console/ConsolesPage";
export { EnrollPage } from "../enroll/EnrollPage";
export { FirmwarePage } from "../hardware/FirmwarePage";
export { JobPage } from "../jobs/JobPage";
export { NodePage } from "../node/NodePage";
export { ProblemsPage } from "../problems/ProblemsPage";
export { SignIn } from "../signin/SignIn";
export { TokensPage } from "../tokens/TokensPage";
