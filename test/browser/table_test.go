// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/assert"
)

// column waits until the table's column with a heading has these cells, joined by "|".
func (p *tab) column(heading, cells string) {
	p.t.Helper()
	p.until(`$$("tbody tr").map(tr => tr.cells[$$("thead tr > *").findIndex(th => th.textContent === %q)].textContent).join("|") === %q`, heading, cells)
}

func TestTheTablesColumnsAreChosenSortedAndKeptInTheAddress(t *testing.T) {
	s := newSite(t, 1).enroll(3, 2)
	for i, ip := range []string{"192.0.2.10", "192.0.2.9"} {
		s.call("POST", "ports", object{"node_uuid": s.field(nameOf(i), "uuid"), "address": fmt.Sprint("52:54:00:00:00:0", i)})
		s.set(nameOf(i), "network_data", object{"networks": []object{{"type": "ipv4", "ip_address": ip, "netmask": "255.255.255.0"}}})
	}
	s.set("r1n1", "description", markup)
	s.set("r1n3", "extra/Row", markup)
	p := browse(t, s.url()+"/ui/#nodes")
	p.sees("tbody", regexp.QuoteMeta(s.machines.Addr(2).Addr().String()))
	p.audit("table-default")

	p.click("Columns")
	for _, name := range []string{"class", "owner", "health", "model", "mac", "ip", "description"} {
		p.until(`$("dialog [name=%s]").click() ?? true`, name)
		p.settle()
	}
	p.fill("[name=member]", "extra.Row"+kb.Enter)
	p.until(`location.hash === "#nodes?columns=name,power,provision,bmc,age,mac,ip,description,extra.Row,note"`)
	p.audit("table-chooser")
	p.auditOnPhone("table-chooser")
	p.click("Done")
	p.click("IP")
	const sorted = "192.0.2.9/24|192.0.2.10/24|"
	p.column("IP", sorted)

	p.do(chromedp.Reload())
	p.column("IP", sorted)
	p.column("Description", "|"+markup+"|")
	p.column("extra.Row", "||"+markup)
	p.audit("table-chosen")
	p.click("Map")
	p.click("Nodes")
	p.column("MAC", "52:54:00:00:00:00|52:54:00:00:00:01|")

	p.finds("ip:192.0.2.9", "r1n2")
	p.finds("!description:*img*", "r1n2 r1n3")
	p.visit("nodes?columns=" + markup + ",lessee")
	p.column("Lessee", "||")
	assert.Equal(t, 2, eval[int](p, `$$("thead th").length`))

	p.visit("cluster")
	p.fill("#find", "5254.0000.0001"+kb.Enter)
	p.sees("h1", "r1n2")
}

func TestTheBMCColumnShowsTheAddressOfADriverProgram(t *testing.T) {
	s := newSite(t, 1)
	s.call("POST", "nodes", object{"name": "n1", "driver": "fake-hardware", "driver_info": object{"plugin_address": "127.0.0.7"}})
	p := browse(t, s.url()+"/ui/#nodes")
	p.column("BMC", "127.0.0.7")

	s.set("n1", "driver_info/plugin_address", "127.0.0.8")
	p.column("BMC", "127.0.0.8")
}
