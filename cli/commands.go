package cli

import "github.com/spf13/cobra"

// Commands returns the command groups for the root command.
func Commands() []*cobra.Command {
	return []*cobra.Command{
		statusCommand(), exportCommand(), diffCommand(), applyCommand(), brandingCommand(),
		officeCommand(), retentionCommand(), emergencyCommand(),
		groupsCommand(), devicesCommand(),
		presenceCommand(),
		personalDataCommand(), holdsCommand(), capturesCommand(),
		voiceMailCommand(),
		transcriptsCommand(),
		roomsCommand(), conferencesCommand(), recordingsCommand(), accountsCommand(), xdrsCommand(), callsCommand(), callbacksCommand(), applicationsCommand(), queuesCommand(), eventsCommand(),
		customersCommand(), tariffsCommand(), carriersCommand(), routesCommand(), productsCommand(), billingCommand(),
		numbersCommand(), rulesCommand(), usersCommand(), peopleCommand(), employeesCommand(), tokensCommand(), webhooksCommand(),
		pushGatewaysCommand(), auditCommand(), nodesCommand(), sitesCommand(), journalCommand(), codecsCommand(), promptsCommand(),
		contactsCommand(), blockedCallersCommand(),
	}
}

// group makes a command that holds others, which share the connection's flags.
func group(use, short, long string, commands func(*connection) []*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: use, Short: short, Long: long, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() }}
	c := &connection{}
	c.flags(cmd)
	cmd.AddCommand(commands(c)...)
	return cmd
}
