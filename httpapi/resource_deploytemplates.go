// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// deployTemplates are found by their names, too.
var deployTemplates = &resource[inventory.DeployTemplate]{
	path: "deploy_templates", param: "{template}", rulePrefix: "deploy_template", ident: "template_ident", since: 55, old: notAllowed,
	table: wire.DeployTemplates, rules: inventory.DeployTemplateRules,
	find: byName[inventory.DeployTemplate]("deploytemplate/"),
}
