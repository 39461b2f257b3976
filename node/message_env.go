// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"strconv"
	"strings"
	"time"
)

// Policy is the configuration that rules depend on (spec power.md section 10).
type Policy struct {
	MaxRetries           int              `setting:"power_state_sync_max_retries"`
	ForcePower           bool             `setting:"force_power_state_during_sync"`
	AcceptUnknown        bool             `setting:"accept_unknown_machines"`
	History              bool             `setting:"node_history"`
	ChangeTimeout        time.Duration    `setting:"power_state_change_timeout"`
	SoftTimeout          time.Duration    `setting:"soft_power_off_timeout"`
	DeployWait           time.Duration    `setting:"deploy_callback_timeout"`
	CleanWait            time.Duration    `setting:"clean_callback_timeout"`
	ServiceWait          time.Duration    `setting:"service_callback_timeout"`
	RescueWait           time.Duration    `setting:"rescue_callback_timeout"`
	InspectWait          time.Duration    `setting:"inspect_wait_timeout"`
	InspectPowerOff      bool             `setting:"inspector.power_off"`
	FastTrack            bool             `setting:"deploy.fast_track"`
	FastTrackTimeout     time.Duration    `setting:"deploy.fast_track_timeout"`
	InstallerTimeout     time.Duration    `setting:"deploy.installer_timeout"`
	InstallerSettle      time.Duration    `setting:"deploy.installer_settle_time"`
	PreCreatePorts       bool             `setting:"inspector.pre_create_ports"`
	OffInCleanFail       bool             `setting:"poweroff_in_cleanfail"`
	OffInServiceFail     bool             `setting:"poweroff_in_servicefail"`
	NoServiceFault       bool             `setting:"service_failure_sets_no_fault"`
	SwitchTimeout        time.Duration    `setting:"neutron.switch_timeout"`
	BootRetry            time.Duration    `setting:"pxe.boot_retry_timeout"`
	MaxDeploys           int              `setting:"max_concurrent_deploy"`
	MaxCleans            int              `setting:"max_concurrent_clean"`
	MaxPerProject        int              `setting:"max_concurrent_per_project"`
	NoCleanSteps         []string         `setting:"api.disallow_clean_steps"`
	NoDeploySteps        []string         `setting:"api.disallow_deploy_steps"`
	NoServiceSteps       []string         `setting:"api.disallow_service_steps"`
	AutomatedClean       bool             `setting:"automated_clean"`
	AllowUnmatchedSkips  bool             `setting:"deploy.allow_unmatched_skip_block_devices"`
	CleanPriorities      []string         `setting:"clean_step_priority_override"`
	CleanSource          string           `setting:"automated_cleaning_step_source"`
	CleanRunbook         string           `setting:"automated_cleaning_runbook"`
	CleanRunbookByClass  []string         `setting:"automated_cleaning_runbook_by_resource_class"`
	CleanRunbookFromNode bool             `setting:"automated_cleaning_runbook_from_node"`
	CleanRunbookTraits   bool             `setting:"automated_cleaning_runbook_validate_traits"`
	RepeatableSteps      []string         `setting:"repeatable_agent_steps"`
	HarmlessSteps        []string         `setting:"harmless_agent_steps"`
	Autodetect           []string         `setting:"autodetect_deploy_interfaces"`
	DefaultBootMode      string           `setting:"deploy.default_boot_mode"`
	DeleteAvailable      bool             `setting:"allow_deleting_available_nodes"`
	ProvisionMaintenance bool             `setting:"allow_provisioning_in_maintenance"`
	AutomaticLessee      bool             `setting:"automatic_lessee"`
	LesseeSource         string           `setting:"automatic_lessee_source"`
	ResourceClass        string           `setting:"default_resource_class"`
	PreferReal           bool             `setting:"prefer_real_interfaces"`
	PreferRepair         bool             `setting:"prefer_console_and_rescue"`
	HardwareTypes        []string         `setting:"enabled_hardware_types"` // none = all, as with Enabled
	Groups               []string         // conductor_group of the live conductors; none = any group is served
	Types                HardwareTypeList // all that this version knows, enabled or not
	Enabled              map[string][]string
	Defaults             map[string]string
	Neutron              bool          // the conductors call Neutron
	Valid                time.Duration // S9: how long a permit lasts
}

// NewPolicy returns a Policy without settings and drivers: config.Defaults and package cluster/conductor/drivers fill those in.
func NewPolicy() Policy { return Policy{Valid: 10 * time.Second} }

// Facts is what the node's driver says about it, computed by the caller before Step: pure, without asking the BMC.
type Facts struct {
	Skipped           ClockSteps      // of this conductor's clock
	ServedSince       time.Time       // when this conductor took the node on, by its clock of now; zero = long ago
	Now               time.Time       // for the protections that end by time; Step takes it from Env
	PowerInvalid      string          // why driver_info cannot work for power, "" = valid
	ManagementInvalid string          // likewise for management
	PowerTargets      []PowerState    // targets that the power interface takes
	PowerSync         bool            // the driver takes part in the power sync
	NoMachine         bool            // the driver has no machine: its power state is the recorded one
	LostConductors    []string        // Activated: those that have gone during the paused operation, and have not returned
	Outdated          bool            // Activated: the record is from before a recovery of the log, which may have lost later changes (L6)
	Trust             Trust           // L6: what is known about the age of the log
	Unconfirmed       bool            // L6: no reading has matched the record since a recent start that no running peer has confirmed
	ConsoleInvalid    string          // SetConsole: why driver_info does not suit the console interface
	SerialLine        bool            // the console has a serial line, which RestoreLine restores
	Shared            string          // S15: which other node has the same machine, "" = none as far as is known
	Unsure            bool            // S15: it is not known yet which machines some nodes have
	BootDevices       []string        // supported ones
	BootInvalid       string          // SetBootDevice: why the request is invalid, "" = valid
	BootInternal      map[string]any  // SetBootDevice: driver_internal_info as it must be stored, nil = unchanged
	CleanSteps        []StepSpec      // automated cleaning
	Runbook           CleaningRunbook // replaces them; known for SetProvision and during tear down
	Disks             []any           // of the inventory; known only where the rules need them, and the node has no record of its disks
	ClusterVersion    int             // L1: says which facts may be stored; 0 = the newest
	Pressed           bool            // Done.Pressed, for the power effect that is under way here
	ChangesPasswords  bool            // SetBMCPassword: the driver can
	AtSameHost        *Node           // SetBMCPassword: another node whose BMC is at the same host; nil = there is none
	VerifySteps       []StepSpec      // run at the end of manage from enroll
	ChildrenOn        []string        // UUIDs of the children that are on and have their power from this node
	RamdiskInvalid    string          // why no agent can be booted on the machine, "" = one can
	Templates         []StepSpec      // SetProvision: steps of the deploy templates that the instance's traits name
	TemplateInvalid   string          // SetProvision: why the node does not allow one of them; "" = it does
	Portless          bool            // SetProvision and tear down: the node has no port by which an agent could find it
	Findings          *Findings       // result of hooks and rules for the inspection in the message; nil = it has none
	CachesImage       bool            // SetProvision: the conductors fetch the image and serve it to the agent
	CallsGlance       bool            // this conductor serves images from Glance
	PartsDiffer       error           // SetProvision: the refusal that names a conductor whose drivers declare other parts; nil = none does
	NoInstallers      string          // SetProvision: a conductor that may take the node over and cannot continue an installation; "" = there is none
	TakenDisk         string          // SetProvision: an unprotected disk that an installer could take from a node in use, and that node; "" = there is none
	InNeutron         string          // DeleteNode: a Neutron port that would stay, and how to end it; "" = none is known
	Wiring            Wiring          // of a node whose network driver calls Neutron
	BootServers       string          // what this conductor names in the node's DHCP options; "" = it renews none
	Volumes           Volumes         // SetProvision and SetPower
	Heard             time.Time       // of a waiting agent: its last heartbeat, or when this conductor took the node if none has come since
	TeardownsTripped  bool            // T1: for a list of obstacles; a request meets the limit before it comes to its node
	Holders           []*Node         // other nodes that have a value of the known identity, or of the one that is judged
	Cards             []string        // with Holders: the MAC addresses of the ports that identify the node
	Kin               Kin             // nil = the node stands alone
	Drivers           Drivers         // the drivers' other capabilities
	Checks            FlowChecks      // the drivers' checks of a plan; nil = all pass
}

// Env holds every external input of a Step: time, randomness, settings and the driver's facts.
type Env struct {
	Now    time.Time
	Self   Owner  // this conductor: Name and Incarnation (Epoch is per node)
	ID     string // fresh UUID: the operation's id; further ids are derived from it
	Meta   Meta
	Policy Policy
	Facts  Facts
	Quiet  bool // every permit from before the claim that Node.Fenced names has ended (S11)
}

// CleanOverrides parses the entries "interface.step:priority", whose form the configuration has checked.
func (p *Policy) CleanOverrides() (steps []StepSpec) {
	for _, entry := range p.CleanPriorities {
		name, number, _ := strings.Cut(entry, ":")
		kind, step, _ := strings.Cut(name, ".")
		if priority, err := strconv.Atoi(number); err == nil {
			steps = append(steps, StepSpec{Interface: kind, Step: step, Priority: priority})
		}
	}
	return steps
}

// HasVersion reports whether the cluster may store what a version has brought.
func (f *Facts) HasVersion(version int) bool {
	return f.ClusterVersion == 0 || f.ClusterVersion >= version
}
