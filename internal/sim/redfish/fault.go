// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"
)

// Fault is a way in which a BMC misbehaves; "" = none.
type Fault string

// The faults. Fault.Does describes them.
const (
	Closes           Fault = "closes"
	Drops            Fault = "drops"
	Drip             Fault = "drip"
	Half             Fault = "half"
	NoLength         Fault = "no-length"
	Chunked          Fault = "chunked"
	Gzip             Fault = "gzip"
	Redirects        Fault = "redirects"
	NewCertificate   Fault = "new-certificate"
	NewHostKey       Fault = "new-host-key"
	RefusesSSH       Fault = "refuses-ssh"
	ForgetsSessions  Fault = "forgets-sessions"
	Full             Fault = "full"
	RejectsTokens    Fault = "rejects-tokens"
	Lockout          Fault = "lockout"
	DelaysLogins     Fault = "delays-logins"
	Busy             Fault = "busy"
	NoSelect         Fault = "no-select"
	WrongETag        Fault = "wrong-etag"
	NullPower        Fault = "null-power"
	NoBoot           Fault = "no-boot"
	InPOST           Fault = "in-post"
	LateOn           Fault = "late-on"
	Unlicensed       Fault = "unlicensed"
	FanFailed        Fault = "fan-failed"
	RestingLight     Fault = "resting-light"
	TaskVanishes     Fault = "task-vanishes"
	TaskFails        Fault = "task-fails"
	TaskStalls       Fault = "task-stalls"
	Paged            Fault = "paged"
	Subsystems       Fault = "subsystems"
	EmptySockets     Fault = "empty-sockets"
	NoStorageLicense Fault = "no-storage-license"
	TaskToJob        Fault = "task-to-job"
	TaskLate         Fault = "task-late"
	TaskFlickers     Fault = "task-flickers"
	TaskInterrupted  Fault = "task-interrupted"
	TaskAbandoned    Fault = "task-abandoned"
	MonitorFails     Fault = "monitor-fails"
	MonitorRefuses   Fault = "monitor-refuses"
	NotApplicable    Fault = "not-applicable"
	UpdateIgnored    Fault = "update-ignored"
	WritesInBoot     Fault = "writes-in-boot"
	SecondHand       Fault = "second-hand"
	NamelessSystem   Fault = "nameless-system"
	NoFirmwareList   Fault = "no-firmware-list"

	// Updates that need more than a task and a reboot.
	SlowBoot     Fault = "slow-boot"
	SilentBoot   Fault = "silent-boot"
	AsksReboot   Fault = "asks-reboot"
	AsksDrain    Fault = "asks-drain"
	AsksRestart  Fault = "asks-restart"
	NoTask       Fault = "no-task"
	SlowDownload Fault = "slow-download"
	OneImage     Fault = "one-image"
	SlowShutdown Fault = "slow-shutdown"
	NoShutdown   Fault = "no-shutdown"

	// Updates that need another order of steps, or a request that names their component.
	WritesWhileOff  Fault = "writes-while-off"
	WritesLate      Fault = "writes-late"
	WritesShowingOn Fault = "writes-showing-on"
	NeedsOff        Fault = "needs-off"
	SlowToReady     Fault = "slow-to-ready"
	LosesPassword   Fault = "loses-password"
	StuckTask       Fault = "stuck-task"
	ListsTargets    Fault = "lists-targets"
	NamesComponent  Fault = "names-component"
	NeedsSystem     Fault = "needs-system"
	TwoMakes        Fault = "two-makes"

	// BMCs whose changes are not done when they are accepted, and that show less than there is.
	SlowPower    Fault = "slow-power"
	HungShutdown Fault = "hung-shutdown"
	LateChanges  Fault = "late-changes"
	AsyncChanges Fault = "async-changes"
	AsyncFails   Fault = "async-fails"
	DropsChanges Fault = "drops-changes"
	RejectsIn200 Fault = "rejects-in-200"
	DarkStorage  Fault = "dark-storage"
	MirrorsOnly  Fault = "mirrors-only"
	OldVolumes   Fault = "old-volumes"
	NoController Fault = "no-controller"
	RAIDAtReset  Fault = "raid-at-reset"
	DisplayNames Fault = "display-names"
	UnlinkedSD   Fault = "unlinked-sd"
	KeepsCD      Fault = "keeps-cd"

	// BMCs whose consoles are hard to reach over SSH.
	SecondHostKey Fault = "second-host-key"
	BreaksLogin   Fault = "breaks-login"
	ShellSlow     Fault = "shell-slow"
	ShellRefuses  Fault = "shell-refuses"
	ShellEnds     Fault = "shell-ends"
	ShellStale    Fault = "shell-stale"
	ShellOther    Fault = "shell-other"

	// BMCs whose event logs are hard to follow.
	LogByTime    Fault = "log-by-time"
	LogInPlace   Fault = "log-in-place"
	LogLarge     Fault = "log-large"
	LogPaged     Fault = "log-paged"
	LogForbidden Fault = "log-forbidden"
	LogRestarts  Fault = "log-restarts"
	LogUnrated   Fault = "log-unrated"
	LogUnlinked  Fault = "log-unlinked"

	// BMCs that have trouble with a pushed image. Mishaps spoil the answer to one that has arrived.
	UploadCut      Fault = "upload-cut"
	UploadSlow     Fault = "upload-slow"
	UploadTooLarge Fault = "upload-too-large"
)

var faults = map[Fault]string{
	Closes:           "closes the connection after each answer, and says so",
	Drops:            "closes the connection after each answer without notice",
	Drip:             "sends its answers in small pieces",
	Half:             "breaks off in the middle of each answer",
	NoLength:         "sends no Content-Length",
	Chunked:          "sends its answers in chunks",
	Gzip:             "compresses its answers unasked",
	Redirects:        "redirects each GET to the path with a final slash",
	NewHostKey:       "has another SSH host key",
	SecondHostKey:    "has a second SSH host key, of a type that clients prefer",
	BreaksLogin:      "closes an SSH connection when it gets the password, and counts a refusal",
	ShellSlow:        "has a shell that takes 15 s to attach the console",
	ShellRefuses:     "has a shell that takes 3 s to refuse the console",
	ShellEnds:        "returns from the console to its shell after 10 s",
	ShellStale:       "breaks a console's SSH connection after 10 s, and keeps the console for it",
	ShellOther:       "has the shell of an older iDRAC with the quit key Ctrl-], or of a newer XClarity",
	RefusesSSH:       "refuses every login over SSH",
	NewCertificate:   "shows another certificate on each connection, and closes it after one answer",
	ForgetsSessions:  "forgets a session after one request",
	Full:             "has no free session slot",
	RejectsTokens:    "opens sessions and answers their tokens with 401",
	Lockout:          "refuses all logins for a minute after three wrong ones",
	DelaysLogins:     "refuses all logins for 10 s after a wrong one, as an iLO does",
	Busy:             "answers every third request with 503 SYS518",
	NoSelect:         "announces $select and refuses it",
	WrongETag:        "refuses its own ETags in If-Match",
	NullPower:        "reports PowerState null",
	NoBoot:           "leaves Boot and Actions out for 8 s after a power command",
	InPOST:           "refuses boot changes for 8 s after a power command",
	LateOn:           "refuses power on for 8 s after power off",
	Unlicensed:       "answers 403 for secure boot",
	FanFailed:        "has a fan that stands still",
	RestingLight:     "calls its identify light Lit while it is off, and refuses Off",
	TaskVanishes:     "deletes a task when it ends",
	TaskFails:        "fails each task",
	TaskStalls:       "keeps its tasks running until the fault is removed",
	Paged:            "lists one member a page, with a relative link to the next",
	Subsystems:       "is an ARM machine that names no instruction set and has only the newer sensor resources, in two chassis",
	EmptySockets:     "reports 0 degrees for an absent processor, and a VLAN for a port without an LLDP neighbour",
	NoStorageLicense: "answers 403 for Storage",
	TaskToJob:        "completes each task at once, and does its work in a job",
	TaskLate:         "answers the first two requests for a task with 404",
	TaskFlickers:     "answers the second request for a task with 404",
	TaskInterrupted:  "shows a running task as Interrupted at first",
	TaskAbandoned:    "shows each task as Cancelled and works on, as OpenBMC does when it hears of no progress",
	MonitorFails:     "names a task monitor, which ends with one 500 and is gone then",
	MonitorRefuses:   "names a task monitor, which ends with 500 VerificationFailed for good",
	NotApplicable:    "completes each firmware update with the warning UpdateNotApplicable",
	UpdateIgnored:    "completes each firmware update and installs nothing",
	WritesInBoot:     "completes a firmware update at once, and writes the image in the next boot without a task",
	SecondHand:       "Dell only: controller in HBA mode, a foreign and two non-RAID drives, PXE on the second card, LLDP only in Dell's form",
	NamelessSystem:   "has vendor, model and serial number only in its chassis",
	NoFirmwareList:   "answers 500 for the firmware inventory of a GPU server",

	SlowBoot:     "writes an update for 20 minutes of the next boot, which it shows in BootProgress or, as HPE, in PostState",
	SilentBoot:   "writes an update for 8 minutes of the next boot, and shows nothing of that",
	AsksReboot:   "leaves each update in UserIntervention until the machine is reset, as its message asks",
	AsksDrain:    "leaves each update in UserIntervention, and asks for a power cycle of the chassis",
	AsksRestart:  "completes its own update with AwaitToActivate, and runs the new version after Manager.Reset",
	NoTask:       "names no task for an update, and shows its progress in the update service, as an iLO does",
	SlowDownload: "keeps an update Pending, while Dell's JobState is Downloading for 55 s and then Scheduled",
	OneImage:     "refuses an update while another one waits for the next boot",
	SlowShutdown: "has a system that takes 90 s to shut down",
	NoShutdown:   "has a system that ignores a graceful shutdown",

	WritesWhileOff:  "keeps an update Pending until the machine is off, and refuses a power on for the 200 s of its write",
	WritesLate:      "begins that write 45 s after the machine is off, and ignores a power on until its end",
	WritesShowingOn: "begins an update at a graceful shutdown, and keeps the machine on for the 12 minutes of its write",
	NeedsOff:        "fails an update other than its own if the machine runs",
	SlowToReady:     "answers updates with 503 for 8 minutes after its own",
	LosesPassword:   "has the password " + FactoryPassword + " after its own update",
	StuckTask:       "lists an old update that stays Running",
	ListsTargets:    "allows only entries of its firmware inventory as targets, and takes an image without one for its own, as a Cray does",
	NamesComponent:  "takes an image without UpdateComponent for its own",
	NeedsSystem:     "refuses SimpleUpdate unless the system is its target, as sushy-tools does",
	TwoMakes:        "has a second network adapter of another make",

	SystemUpdating: "shows a running update only in the state of its system",
	AMIFlashing:    "shows a running update only in AMI's part of the update service",
	ForbiddenTask:  "lists a running update, and after it a task that answers 403",
	ShowsRestart:   "shows PoweringOff for 4 s after a graceful restart, then Off for 8 s",

	Pauses:          "shows Paused instead of going off, until it gets a reset",
	NoForceOff:      "lacks the reset type ForceOff",
	NoStart:         "lacks the reset types On and GracefulRestart",
	RefusesRestart:  "lists GracefulRestart, and refuses it as an incorrect value",
	BootNotNow:      "refuses every other boot device because of the machine's state",
	BrokenBaseboard: "answers 500 for the system of its GPU baseboard (ami)",
	PartialSystem:   "shows its system with status 500, as OpenBMC does while one of its daemons fails",
	PassesOff:       "goes off 4 s after a graceful restart, and comes on 8 s later",
	PartialNameless: "shows its system with status 500, and without UUID and serial number",
	RestsAtLegacy:   "shows the mode Legacy while its boot override is disabled",
	ShowsBootNext:   "shows the boot target Pxe as UefiBootNext",
	MovedBoot:       "names the place of its boot override only in a refusal (ami)",

	SlowPower:    "shows PoweringOn or PoweringOff for 4 s, and drops a power on meanwhile",
	HungShutdown: "stays PoweringOff after a graceful shutdown, until the power is forced off",
	LateChanges:  "applies changes of media, boot, LEDs, clock and subscriptions 2 s after it has answered",
	AsyncChanges: "applies those changes in tasks",
	AsyncFails:   "answers those changes, restarts and NMIs with tasks that fail",
	DropsChanges: "accepts those changes, and those of BIOS and volumes, and makes none",
	RejectsIn200: "answers those changes with 200 and a message that a property was rejected",
	DarkStorage:  "shows no storage while the machine is off, and for 10 s after it starts",
	MirrorsOnly:  "builds only RAID 1, and says so only below Controllers",
	OldVolumes:   "shows VolumeType in place of RAIDType",
	NoController: "has its drives on a storage without a controller",
	RAIDAtReset:  "answers changes of volumes with 200 SystemResetRequired, and makes them at the next boot",
	DisplayNames: "has digits as value names in the BIOS registry, and display names in the BIOS",
	UnlinkedSD:   "does not link to its pending BIOS settings",
	KeepsCD:      "shows an empty drive after an eject, while the machine still has the CD",

	LogByTime:    "numbers and sorts its log entries by their times, as OpenBMC does, also after its clock has fallen back",
	LogInPlace:   "counts a repeated event in its first entry, and marks that as repaired when it ends, as an iLO does",
	LogLarge:     "has 1,000 more log entries, which it sends in one answer of 1.5 MB",
	LogPaged:     "has 1,000 more log entries in pages of 50, and refuses $top",
	LogForbidden: "answers 403 for the entries of its logs",
	LogRestarts:  "restarts its web service for 20 s when its log is read",
	LogUnrated:   "gives its log entries no severity, as a Supermicro X10 does",
	LogUnlinked:  "does not link its system to its manager",

	SensorsHang:    "never answers for Thermal and Power",
	ExpandHangs:    "never answers a request with $expand, which it offers (dell, hpe, lenovo)",
	OneAtATime:     "answers 403 while it works on another request",
	SaysOneAtATime: "does the same, and has MultipleHTTPRequests false in its service root",

	SledHangs: "with --redfish-systems: its controller answers for it with 502 after 30 s",

	UploadCut:      "closes the connection in the middle of an upload",
	UploadSlow:     "reads an upload at one megabyte a second",
	UploadTooLarge: "answers an upload with 413 before it has read the body",
}

// Faults lists them all.
func Faults() []Fault { return slices.Sorted(maps.Keys(faults)) }

// Does describes the fault; "" = there is no such fault.
func (f Fault) Does() string { return faults[f] }

// write sends an answer in the way that the fault frames it.
func (f Fault) write(w http.ResponseWriter, status int, body []byte) {
	control, header := http.NewResponseController(w), w.Header()
	if f == Gzip && len(body) > 0 {
		var packed bytes.Buffer
		z := gzip.NewWriter(&packed)
		_, _ = z.Write(body) // into memory
		_ = z.Close()
		body = packed.Bytes()
		header.Set("Content-Encoding", "gzip")
	}
	header.Set("Content-Length", strconv.Itoa(len(body)))
	piece := len(body) + 1
	switch f {
	case Closes, NewCertificate:
		header.Set("Connection", "close")
	case NoLength:
		header.Del("Content-Length")
		header.Set("Transfer-Encoding", "identity")
	case Chunked:
		header.Del("Content-Length")
		piece = 100
	case Drip:
		piece = len(body)/5 + 1
	case Half:
		body = body[:len(body)/2]
	default:
	}
	w.WriteHeader(status)
	for part := range slices.Chunk(body, piece) {
		_, _ = w.Write(part) // the client may be gone
		_ = control.Flush()
		if f == Drip {
			time.Sleep(2 * time.Millisecond)
		}
	}
	if f == Drops || f == Half {
		_ = control.Flush()
		panic(http.ErrAbortHandler)
	}
}

// SetFault gives the BMC a fault, or with "" removes it.
func (b *BMC) SetFault(f Fault) error {
	if f != "" && f.Does() == "" {
		return fmt.Errorf("fault is %q: wanted one of %v, or \"\"", f, Faults())
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fault = f
	return nil
}

// settling reports whether the BMC has the fault and got a power command a moment ago.
func (b *BMC) settling(f Fault) bool {
	return b.fault == f && time.Since(b.switched) < b.s.hurried(8*time.Second)
}
