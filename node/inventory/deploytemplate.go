// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"time"

	"ferrite/node"
)

// DeployTemplate is a list of deploy steps under the name of a trait: instances that ask for the trait want the steps
// (spec api-endpoints.md, deploy_templates; flows.md).
type DeployTemplate struct {
	UUID        string
	Name        string          `patch:"name"` // a trait; unique
	Description string          `patch:"description"`
	Steps       []node.StepSpec `patch:"steps"`
	Extra       map[string]any  `patch:"extra"`
	CreatedAt   time.Time
	UpdatedAt   time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// DeployTemplateRules are the rules for deploy templates.
var DeployTemplateRules = resource(Resource[DeployTemplate]{
	Object: "deploytemplate", Title: "Deploy template",
	Head:   func(x *DeployTemplate) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *DeployTemplate) []string { return []string{"deploytemplate/" + x.Name} },
	Taken:  map[string]string{"deploytemplate": "A deploy template with name %s already exists."},
	Settle: func(_ Around, x *DeployTemplate) error { return checkSteps("deploy template", x.Steps) },
})

// checkSteps refuses a list that no flow could run, or that has duplicate steps.
func checkSteps(what string, steps []node.StepSpec) error {
	if err := node.CheckSteps(steps); err != nil {
		return no(node.Invalid, "Invalid steps of the %s: %s.", what, err)
	}
	seen := map[[2]string]bool{}
	for _, s := range steps {
		step := [2]string{s.Interface, s.Step}
		if seen[step] {
			return no(node.Invalid, "Duplicate steps. A %s cannot have multiple steps with the same interface and step: found %s.%s twice.", what, s.Interface, s.Step)
		}
		seen[step] = true
	}
	return nil
}
