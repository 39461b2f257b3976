// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
)

func fileWith(name, rule string) policy.Files {
	return policy.Files{Paths: []string{"policy.yaml"}, Entries: map[string]policy.Entry{name: {File: "policy.yaml", Value: rule}}}
}

func TestOneRuleSaysWhoIsAnOperator(t *testing.T) { // A6
	t.Parallel()
	link := setField("local_link_connection", `{"switch_id":"aa:aa:aa:aa:aa:aa","port_id":"Ethernet1"}`)

	for _, site := range []struct{ name, rule, refused, operator string }{
		{"default", "@", "admin@blue", "member@system"},
		{"default", "!", "admin@blue", "service@service"},
		{policy.OperatorRule, "system_scope:all or rule:is_admin", "manager@blue", "admin@blue"},
		{policy.OperatorRule, "project_name:blue", sysAdmin, "admin@blue"},
	} {
		files := fileWith(site.name, site.rule)
		assert.Empty(t, files.Findings())

		check := func(drivers httpapi.Hardware, request, body string) {
			newCloud(t, func(c *httpapi.Config) { c.Hardware, c.PolicyFiles, c.ServiceProject = drivers, files, "service" }).expect(
				exchange{site.refused, request, body, 403, policy.OperatorRule},
				exchange{site.operator, request, body, 200, ""},
				exchange{site.operator, "GET x/backup", "", 403, ""},
			)
		}
		check(withNeutron{}, "PATCH ports/shared", link)
		check(withNetworks{}, "PATCH nodes/shared", setField("driver_info/cleaning_network", `"red"`))
	}
}
