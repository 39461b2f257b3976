// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

// The lists of packages in this file follow the go command: "a/..." is package a and all packages below it.

// folders are the top-level folders, lowest first. A package imports only from its own folder and from those before it.
var folders = []string{
	"internal", "node", "bmc", "persistence", "console", "client", "deploy", "notify", "actors", "httpapi", "cluster", "bench", "cmd", "terraform", "test",
}

// libraries are the folders of the top-level internal folder, in the same kind of order.
var libraries = []string{"text", "errcode", "diskimage", "sched", "host", "netutil", "config", "testkit", "openstack", "sim"}

// mostEntries is how many folders with Go code one folder may hold.
const mostEntries = 15

var (
	allDrivers = []string{"bmc/ipmi/...", "bmc/redfish/...", "bmc/fake", "bmc/plugin", "deploy/direct", "deploy/cinder", "deploy/neutron"}

	commandGroups = []string{
		"cmd/ferrite/internal/machines/...", "cmd/ferrite/internal/try/...", "cmd/ferrite/internal/trouble/...",
		"cmd/ferrite/internal/access/...", "cmd/ferrite/internal/service/...", "cmd/ferrite/internal/bench",
	}
)

// ban forbids imports that the order would allow. Packages that match the same pattern may always import each other.
type ban struct {
	from, to []string
	why      string
}

var bans = []ban{
	{[]string{"httpapi/..."}, []string{"actors/..."}, "the API reads the replica and hands commands over; it does not know that actors exist"},
	{[]string{"httpapi/...", "actors/..."}, allDrivers, "the user of a contract knows no driver"},
	{[]string{"httpapi/...", "actors/..."}, []string{"persistence/raftstore"}, "the user of a contract knows no store"},
	{allDrivers, allDrivers, "a driver knows the contract, and no other driver"},
	{[]string{"cluster/...", "httpapi/...", "actors/..."}, []string{"internal/sim/...", "persistence/memory"}, "a conductor contains no simulator and no test double"},
	{commandGroups, commandGroups, "what two groups of commands share belongs into cli"},
	{[]string{"cmd/ferrite/internal/cli/..."}, commandGroups, "what the commands share knows none of them"},
	{[]string{"test/safety/internal/laws"}, []string{"node/..."}, "the judge shares no code with the rules that it judges"},
}

// fence restricts a library to the packages that wrap it.
type fence struct {
	module string   // an import path; paths below it are fenced as well
	only   []string // packages of ours that may see it
	why    string
}

// fences are the libraries that are hard to replace, or easy to misuse. Any package may use the others.
var fences = []fence{
	{"github.com/bougou/go-ipmi", []string{"bmc/ipmi", "internal/sim"}, "its client can be crashed by one datagram and believes unauthenticated replies (ADR 7)"},
	{"github.com/asynkron/protoactor-go", []string{"actors", "cluster"}, "actors are how we run rules, not what the rules are; global defaults stay in one place"},
	{"github.com/hashicorp/raft", []string{"persistence/archive", "persistence/datadir", "persistence/logfile", "persistence/raftstore"}, "all others see a log with conditions, not raft"},
	{"github.com/hashicorp/raft-wal", []string{"persistence/logfile"}, "all others see a log with conditions, not its file"},
	{"github.com/dgraph-io/badger", []string{"persistence/storage"}, "the state machine is written by applying the log and by nothing else"},
	{"github.com/hashicorp/memberlist", []string{"cluster", "cluster/clustertest"}, "membership is a View to all others"},
	{"github.com/rabbitmq", []string{"cluster/conductor/internal/rabbit"}, "RabbitMQ is a notify.Bus to all others"},
	{"github.com/nats-io", []string{"notify", "notify/embedded"}, "a notification is bytes in the log to all others"},
	{"github.com/valyala/fasthttp", []string{"httpapi", "httpapi/internal/auth", "httpapi/internal/limits", "httpapi/internal/socket", "httpapi/internal/watch"}, "its requests are reused after the handler returns: nobody else may hold one"},
	{"github.com/fasthttp", []string{"httpapi"}, "its requests are reused after the handler returns: nobody else may hold one"},
	{"oras.land/oras-go", []string{"deploy/imageserver/registry"}, "its errors may quote a login, and its default client knows none of the site's settings"},
	{"github.com/gophercloud/gophercloud", []string{"internal/openstack"}, "it signs in; its own calls would repeat a write after a 401 without a check of the permit"},
	{"github.com/stmcginnis/gofish", []string{"bench"}, "a contender and a referee, not our client (ADR 30)"},
	{"github.com/spf13/cobra", []string{"cmd/ferrite/..."}, "libraries do not parse command lines"},
	{"github.com/xuri/excelize", []string{"node/enroll/internal/workbook"}, "by default it unpacks gigabytes, also into temporary files"},
	{"github.com/coreos/go-oidc", []string{"httpapi/sso"}, "all others see an identity, or the typed cause of a refusal"},
	{"github.com/go-jose/go-jose", []string{"httpapi/sso", "httpapi/sso/ssotest"}, "claims are read in one place, which verifies them"},
	{"github.com/evanw/esbuild", []string{"httpapi/web/bundle"}, "a build tool stays out of the binary"},
	{"github.com/prometheus/client_golang", []string{"cluster/conductor"}, "parts offer Stats; the conductor turns them into metrics"},
}

// purity is what the packages without IO may import of the standard library, and what of package time they may not use.
var purity = struct {
	packages, stdlib, time []string
	why                    string
}{
	[]string{"node", "node/gate", "node/flowplan", "node/protection", "node/internal/belief", "node/internal/bmcwork", "node/internal/rotation", "node/rules", "node/inventory", "httpapi/policy", "httpapi/policy/internal/oslo"},
	[]string{
		"bytes", "cmp", "crypto/sha1", "crypto/sha256", "crypto/subtle", "encoding/base64", "encoding/binary", "encoding/hex", "errors", "fmt", "iter", "maps", "math", "math/bits", "net/netip", "reflect",
		"regexp", "slices", "sort", "strconv", "strings", "time", "unicode", "unicode/utf8", "unique",
	},
	[]string{"After", "AfterFunc", "NewTicker", "NewTimer", "Now", "Since", "Sleep", "Tick", "Until"},
	"the rules see no disk, no network, no clock and no chance: these arrive in Env",
}

// nameless are the packages that compare nothing with the name of a driver or an interface, and the file that lists these names.
var nameless = struct {
	packages []string
	list     string
	why      string
}{
	[]string{"node", "node/flowplan", "node/protection", "node/internal/bmcwork", "node/rules", "node/inventory", "cluster/command", "actors", "actors/internal/...", "httpapi", "httpapi/internal/...", "node/inventory/wire"},
	"node/driver_hardware.go",
	"ask for what the driver can do (node.Skills): a new driver must change neither rules nor routes",
}

// verbless are the packages that compare nothing with a provision verb.
var verbless = []string{"actors/...", "httpapi/...", "node/inventory/wire"}

// withVerbs are the exceptions: "service" is a role of the policy, and a job knows the state in which its verb ends.
var withVerbs = []string{"httpapi/policy", "httpapi/bulk"}
