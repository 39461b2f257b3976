// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

type template = inventory.DeployTemplate

// DeployTemplates is the table of a deploy template's fields (spec api-endpoints.md, deploy_templates).
var DeployTemplates = newTable("deploy_template", []string{"name", "steps"},
	computedUUID("uuid", func(x *template) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *template) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *template) *time.Time { return &x.UpdatedAt }),
	plain("name", 255, func(x *template) *string { return &x.Name }).check(trait).editable().short(),
	hidden(text("description", 255, func(x *template) *string { return &x.Description }).editable()),
	object("extra", false, func(x *template) *map[string]any { return &x.Extra }).editable(),
	links("links", "deploy_templates", "", func(x *template) string { return x.UUID }).short(),
	stepList("steps", byPriority, func(x *template) *[]node.StepSpec { return &x.Steps }).editable(),
)

func trait(val any) error {
	name, _ := val.(string)
	return CheckTrait(name)
}
