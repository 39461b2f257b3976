// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"testing"

	"github.com/chromedp/chromedp"
)

func TestANodeThatWritesNoDiskIsNotReportedAsInstalled(t *testing.T) {
	s := newSite(t, 1).enroll(1, 1)
	s.set("r1n1", "instance_info/image_source", "http://127.0.0.1:1/disk.raw")
	p := browse(t, s.url()+"/ui/#node=r1n1")
	p.sees(".facts div", `Deploy interface\s+fake: writes and erases no disk`)
	p.sees(".facts dt", `^Image \(not written\)$`)

	p.press("v")
	p.click("Inspect")
	p.sees("dialog", "Cannot inspect r1n1[^]*inspect_interface=agent")
	p.click("Close")

	p.press("v")
	p.click("Provide")
	p.sees("dialog", "No step erases the disks")
	p.fill("[name=typed_name]", "r1n1")
	p.click("Provide")
	p.sees("#provision", "^available$")

	s.set("r1n1", "deploy_interface", "direct")
	p.sees(".facts div", `Deploy interface\s+direct`)
	p.press("v")
	p.click("Manage")
	p.sees("#provision", "^manageable$")
	p.press("v")
	p.click("Provide")
	p.sees("dialog", "r1n1 would refuse the request now[^]*deploy_ramdisk")
	p.audit("provide-refused")
}

func TestTheCheckOfAFileShowsItsWarningsAndWhatWillFail(t *testing.T) {
	s := newSite(t, 1)
	p := browse(t, s.url()+"/ui/#enroll?from=file")
	file := writeFile(t, "rack.csv", "name,driver,deploy_interface,extra.password\nn1,fake-hardware,iscsi,hunter2\n")
	p.sees("label", "JSON file")
	p.do(chromedp.SetUploadFiles(chromedp.CSS("[type=file]"), []string{file}))
	p.click("Check")
	p.sees("[role=alert]", "^Warning: rack.csv:2: extra.password seems to hold a secret")
	p.sees("td", `deploy_interface "iscsi" is not enabled`)
	p.audit("enroll-warnings")
}
