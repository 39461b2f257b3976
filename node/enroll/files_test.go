// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// logins returns name, user and password of each machine.
func logins(machines []*Machine) (all []string) {
	for _, m := range machines {
		all = append(all, m.Name+" "+textOf(m.Login, "ipmi_username")+" "+textOf(m.Login, "ipmi_password"))
	}
	return all
}

// refused checks the error of each file, and that it does not repeat the password hunter2.
func refused(t *testing.T, name string, files map[string]string) {
	t.Helper()
	for text, want := range files {
		_, err := planFile(t, name, text)
		if assert.ErrorContains(t, err, want, "%q", text) {
			assert.NotContains(t, err.Error(), "hunter2", "%q", text)
		}
	}
}

// warned checks the only warning of each file.
func warned(t *testing.T, name string, files map[string]string) {
	t.Helper()
	for text, want := range files {
		machines, err := planFile(t, name, text)
		require.NoError(t, err, "%q", text)
		if warnings := Warnings(machines); assert.Len(t, warnings, 1, "%q", text) {
			assert.Contains(t, warnings[0], want)
			assert.NotContains(t, warnings[0], "hunter2")
		}
	}
}

// field returns a field of the only machine of a file that has no warning, as JSON.
func field(t *testing.T, name, text, key string) string {
	t.Helper()
	machines, err := planFile(t, name, text)
	require.NoError(t, err, "%q", text)
	require.Len(t, machines, 1, "%q", text)
	assert.Empty(t, Warnings(machines), "%q", text)
	b, err := json.Marshal(machines[0].Body[key])
	require.NoError(t, err)
	return string(b)
}

func TestEachTableOfAJoinedFileHasItsOwnHeader(t *testing.T) {
	const first = "name,bmc,user,password\na1,192.0.2.1,root,one\n"
	for _, text := range []string{
		first + "name,bmc,user,password\nb2,192.0.2.2,root,two\n",
		first + "name,bmc,password,user\nb2,192.0.2.2,two,root\n",
		first + "\uFEFFPassword,User Name,iDRAC IP,Host Name\r\ntwo,root,192.0.2.2,b2\r\n",
		first + "\uFEFF\"password\",user,bmc,name\ntwo,root,192.0.2.2,b2\n",
		first + "\uFEFFb2,192.0.2.2,root,two\n",
		first + "extra.u1,extra.u2,name,bmc,password,user\n,,b2,192.0.2.2,two,root\n",
		first + "\nRack 8,,,\n,,,\nServer,IPMI,Password,User\nb2,192.0.2.2,two,root\n",
		first + "sep=;\nname;bmc;password;user;mac1\nb2;192.0.2.2;two;root;\n",
		first + "\"name\"\t\"bmc\"\t\"password\"\t\"user\"\n\"b2\"\t\"192.0.2.2\"\t\"two\"\t\"root\"\n",
		first + "# name, bmc\nb2,192.0.2.2,root,two\n",
		strings.ReplaceAll(first, ",", ";") + "name,bmc,password,user\nb2,192.0.2.2,two,root\n",
		"Name;Hall B\n" + first + "b2,192.0.2.2,root,two\n",
	} {
		machines, err := planFile(t, "f.csv", text)
		require.NoError(t, err, "%q", text)
		assert.Equal(t, []string{"a1 root one", "b2 root two"}, logins(machines), "%q", text)
		assert.Empty(t, Warnings(machines), "%q", text)
	}
}

func TestAFirstHeadingMayBeginWithANumberSign(t *testing.T) {
	for _, heading := range []string{"#", "#ID"} {
		records, err := Mapping{}.Read("f.csv", strings.NewReader(strings.Repeat(heading+",name,bmc\n1,a1,192.0.2.1\n", 2)))
		require.NoError(t, err)
		require.Len(t, records, 2)
		assert.Equal(t, map[string]any{Key(heading): "1", "name": "a1", "bmc": "192.0.2.1"}, records[1].Values)
	}
}

func TestAMachineWithTheWordsOfAHeaderIsAMachine(t *testing.T) {
	machines, err := planFile(t, "f.csv", "name,bmc,user,password,driver,description\n"+
		"alpha,alpha-bmc,user,password,ipmi,\nserver,192.0.2.1,user,password,ipmi,name\nc3,bmc.example,user,password,ipmi,hostname\n")
	require.NoError(t, err)
	assert.Equal(t, []string{"alpha user password", "server user password", "c3 user password"}, logins(machines))
}

func TestRowsThatMayHaveOtherColumnsAreNamed(t *testing.T) {
	const first = "name,bmc,user,password\na1,192.0.2.1,root,one\n"
	refused(t, "f.csv", map[string]string{
		first + "Rechner,bmc,password,user\nb2,192.0.2.2,hunter2,root\n": "line 3 looks like a second header",
		first + "#name,bmc,password,user\nb2,192.0.2.2,hunter2,root\n":   "line 3 is a comment with other columns",
		first + "b2;192.0.2.2;root;hunter2\n":                            `line 3: wanted cells separated by ','`,
		first + "name,bmc,user,username\n":                               `line 3: the header has the column "bmc_user" twice`,
		first + "name,bmc,room\nb2,192.0.2.2,x\n":                        `f.csv:3: unknown column "room"`,
	})
	warned(t, "f.csv", map[string]string{
		first + "b2,192.0.2.2,hunter2\n":       "f.csv:3: the row ends before its password",
		"z9,192.0.2.8,root,hunter2\n" + first:  "line 1 is above the header and was left out",
		first + "b2\nname,bmc\nc3,192.0.2.3\n": `line 3, "b2", was taken for a title`,
	})
}

func TestAQuoteInsideACellIsACharacter(t *testing.T) {
	for cell, want := range map[string]string{
		`2.5" disks`:                       `"2.5\" disks"`,
		`the "big" one`:                    `"the \"big\" one"`,
		`"2.5"" disks, hot"`:               `"2.5\" disks, hot"`,
		"\"fan 3,\nsee ticket 7\"":         `"fan 3,\nsee ticket 7"`,
		"\"a\nred, green, blue and more\"": `"a\nred, green, blue and more"`,
	} {
		assert.JSONEq(t, want, field(t, "f.csv", "name,bmc,description\na1,192.0.2.1,"+cell+"\n", "description"))
	}
	machines, err := planFile(t, "f.csv", "name,bmc,password\na1,192.0.2.1,x\"1\nb2,192.0.2.2,y\"\n")
	require.NoError(t, err)
	assert.Equal(t, []string{`a1 admin x"1`, `b2 admin y"`}, logins(machines))
}

func TestAnOpenQuoteLosesNoMachineInSilence(t *testing.T) {
	warned(t, "f.csv", map[string]string{
		"name,bmc,description\na1,192.0.2.1,\"big\nb2,192.0.2.2,small\nc3,192.0.2.3,19\"\n": "f.csv:2: a quoted cell goes on to line 4, and takes in 2 lines that look like machines",
	})
	refused(t, "f.csv", map[string]string{
		"name,bmc,password,description\na1,192.0.2.1,x,\"big\nb2,192.0.2.2,hunter2,19\"\n": "line 2: a quoted cell goes on to line 3, and takes in a line",
		"name,bmc,password\na1,192.0.2.1,\"hunter2\nb2,192.0.2.2,x\n":                      "line 2: a cell begins with a quote and does not end with one",
		"name,bmc,password\n\n\na1,192.0.2.1,\"hunter2\"x\n":                               "line 4: a cell begins with a quote",
	})
}

func TestDittoMarksSwallowNoRow(t *testing.T) {
	refused(t, "f.csv", map[string]string{
		"name,bmc,description\ndb1,192.0.2.1,spare\ndb2,192.0.2.2,\"\ndb3,192.0.2.3,\"\n": "line 3: a cell holds a single quote, which takes in everything up to the quote on line 4",
		"name;rack;bmc\r\nalpha;\";a\r\nbeta;\";b\r\n":                                    "line 2: a cell holds a single quote",
		"rack,name,bmc\n\",a1,x\nr7,b2,y\n\",c3,z\n":                                      "up to the quote on line 4",
		"name,bmc,site,rack,description\na1,x,\",\",spare\n":                              "line 2: two cells hold a single quote",
	})
	for cell, want := range map[string]string{"\"\nfan 3\nsee ticket 7\n\"": `"fan 3\nsee ticket 7"`, `","`: `","`} {
		assert.JSONEq(t, want, field(t, "f.csv", "name,bmc,description\na1,192.0.2.1,"+cell+"\n", "description"))
	}
}

func TestYAMLKeepsAValueAsItWasWritten(t *testing.T) {
	const machine = "- name: a1\n  bmc: 192.0.2.1\n"
	assert.JSONEq(t, `{"root_device":{"serial":"1234E56","wwn":"0x5000c500a1b2c3d4","model":"860","size":400,"rotational":false},"memory_mb":4096}`, field(t, "f.yaml",
		machine+"  properties: {memory_mb: 4096, root_device: {serial: 1234E56, wwn: 0x5000c500a1b2c3d4, model: 860, size: 400, rotational: False}}", "properties"))
	assert.JSONEq(t, `{"rack":"1.10","unit":7,"kw":1.5,"a":"1_000","b":"+49","c":"123456789012345678901234","d":".inf","e":"2026-01-05","7":"x"}`, field(t, "f.yaml",
		machine+"  extra: {rack: 1.10, unit: 7, kw: 1.5, a: 1_000, b: +49, c: 123456789012345678901234, d: .inf, e: 2026-01-05, 7: !unsafe x}", "extra"))
	assert.Contains(t, field(t, "f.yaml", machine+"  driver_info: {ipmi_port: 6230}", "driver_info"), `"ipmi_port":"6230"`)
	assert.JSONEq(t, `"10"`, field(t, "f.yaml", machine+"  resource_class: 10", "resource_class"))
	assert.JSONEq(t, `{"kw":1.5}`, field(t, "f.json", `[{"name":"a1","bmc":"192.0.2.1","extra":{"kw":1.50}}]`, "extra"))

	machines, err := planFile(t, "f.yaml", "- &all {name: a1, bmc: 192.0.2.1, password: 0x1F}\n- {<<: *all, name: b2, bmc: 192.0.2.2, user: true}\n")
	require.NoError(t, err)
	assert.Equal(t, []string{"a1 admin 0x1F", "b2 true 0x1F"}, logins(machines))
}

func TestAPasswordThatYAMLWouldChangeIsRefused(t *testing.T) {
	const machine = "- name: a1\n  bmc: 192.0.2.1\n  bmc_password: "
	refused(t, "f.yaml", map[string]string{
		machine + "!hunter2\n":                                 "line 3: bmc_password: YAML takes a value that begins with ! for a tag",
		machine + "&hunter2\n":                                 "line 3: bmc_password: YAML takes a value that begins with & for an anchor",
		machine + "*hunter2\n":                                 "line 3: YAML takes a value that begins with * for a reference",
		machine + "#hunter2\n":                                 "line 3: bmc_password: YAML takes a value that begins with # for a comment",
		machine + "#hunter2\n  user: root\n":                   "line 3: bmc_password: YAML takes a value that begins with # for a comment",
		machine + "[hunter2]\n":                                "the BMC password is a list or an object",
		machine + "{{ hunter2 }}\n":                            "line 3: bmc_password: YAML takes a value that begins with { for an object",
		machine + "'{{ hunter2 }}'\n":                          "a variable of Ansible",
		machine + "|\n    hunter2\n":                           "the BMC password has a line break",
		machine + "@hunter2\n":                                 "line 3",
		machine + "!vault |\n    $ANSIBLE_VAULT;1.1\n    6162": "line 3: bmc_password: the value is encrypted by Ansible Vault",
	})
}

func TestAFileOfAnotherShapeIsDescribed(t *testing.T) {
	refused(t, "f.csv", map[string]string{
		"Hall B\nRechner,IPMI,MAC\na1,192.0.2.1,\n": `line 2 has the headings "Rechner","IPMI","MAC"`,
		"a1,192.0.2.1,root,hunter2\n":               "line 1 looks like a machine: add a header",
		"a1,bmc-a,root,hunter2\n":                   `line 1 begins with "a1"`,
		"#name,bmc\na1,192.0.2.1\n":                 "the headings on line 1 are a comment",
		"[web]\na1 ipmi_password=hunter2\n":         `line 1 begins with "[web]"`,
		"\n \n":                                     "the file is empty",
	})
	refused(t, "f.yml", map[string]string{
		"---\na1:\n  name: a1\n  password: hunter2\nb2: 7\n": `line 2: wanted a list of machines or a map of them by name, alone or under the single key "nodes"; found an object with the keys "a1","b2"`,
		"all:\n  hosts:\n    a1: {}\n":                       "groups of Ansible",
		"apiVersion: v1\nkind: Secret\n":                     `wanted a BareMetalHost, found only other resources of Kubernetes, like "Secret"`,
		"name: a1\nbmc: 192.0.2.1\n":                         "a single machine needs to be in a list",
		"name,bmc,password\na1,x,hunter2\n":                  "found plain text",
		"- a1\n- b2\n":                                       "line 1: wanted a machine with keys like name and bmc, found a single value",
		"- name: a1\n  name: b2\n":                           `each machine begins with "- "`,
		"- name: a1\n\tbmc: x\n":                             "line 2: invalid YAML: wanted plain blanks",
		"- name: a1\n  bmc:\u00a0x\n  user: y\n":             "line 2: invalid YAML: wanted plain blanks",
		"```yaml\n- name: a1\n```\n":                         "line 1: remove the ```",
	})
	for _, name := range []string{"f.json", "f.yaml", "pipe"} {
		refused(t, name, map[string]string{"{\"nodes\":[\n{\"password\":\"hunter2\" \"bmc\":\"x\"}]}": "line 2, character 23: invalid JSON: invalid character after"})
	}
}

func TestAFileWithoutAnExtensionIsKnownByItsContent(t *testing.T) {
	for name, text := range sameMachine {
		records, err := Mapping{}.Read("stdin", strings.NewReader(text))
		require.NoError(t, err, name)
		require.Len(t, records, 1, name)
		assert.Equal(t, "007", records[0].Values["name"], name)
	}
}

func TestHostOrServerNamesTheMachineIfNoOtherColumnDoes(t *testing.T) {
	assert.JSONEq(t, `"a1"`, field(t, "f.csv", "Server\nHost,IPMI,MAC\na1,192.0.2.1,52:54:00:07:00:01\n", "name"))
	refused(t, "f.csv", map[string]string{"name,host,bmc\na1,h,192.0.2.1\n": `unknown column "host"`})
}

func TestErrorsShowControlCharactersAsEscapes(t *testing.T) {
	for text, want := range map[string]string{
		"name,bmc\n\x1b[31ma1\a,192.0.2.1\n":                      `\x1b[31ma1\a`,
		"name,bmc\n\"a\nb\",192.0.2.1\n":                          `a\nb`,
		"name,bmc\na\u200b1,192.0.2.1\n":                          `a\u200b1`,
		"name,bmc,\x1b]0;x\a\na1,192.0.2.1,1\n":                   `\x1b]0;x\a`,
		"name,bmc,ipmi_priv_level\na1,192.0.2.1,\u202eA\u009b1\n": `\u202eA\u009b1`,
	} {
		_, err := planFile(t, "f.csv", text)
		require.ErrorContains(t, err, want)
		assert.NotRegexp(t, `[\pC]`, strings.ReplaceAll(err.Error(), "\n\"", ""), "only a suggestion begins a line")
	}
}
