### German. The English file explains the placeholders.

notice-somebody = Jemand
notice-new-video =
    { $count ->
        [1] Neu in „{ $collection }“: „{ $video }“
       *[other] { $count } neue Videos in „{ $collection }“
    }
notice-live = „{ $video }“ ist jetzt live
notice-shared-collection = { $by } hat „{ $collection }“ mit dir geteilt
notice-shared-video =
    { $count ->
        [1] { $by } hat „{ $video }“ mit dir geteilt
       *[other] { $count } Videos wurden mit dir geteilt
    }
notice-question =
    { $count ->
        [1] { $by } hat eine Frage zu „{ $video }“
       *[other] { $count } Fragen zu „{ $video }“
    }
notice-reply =
    { $count ->
        [1] { $by } hat bei „{ $video }“ geantwortet
       *[other] { $count } Antworten bei „{ $video }“
    }
notice-feedback = { $by } hat Rückmeldung zu „{ $video }“ gegeben
notice-hand-in =
    { $count ->
        [1] { $by } hat „{ $video }“ für „{ $collection }“ abgegeben
       *[other] { $count } Videos wurden für „{ $collection }“ abgegeben
    }
notice-due =
    { $days ->
        [0] „{ $collection }“ ist in weniger als einem Tag fällig
        [one] „{ $collection }“ ist in einem Tag fällig
       *[other] „{ $collection }“ ist in { $days } Tagen fällig
    }
notice-reminder = { $by } erinnert dich daran, „{ $collection }“ anzusehen
notice-assignment =
    { $count ->
        [1] Neue Aufgabe in „{ $collection }“: „{ $assignment }“
       *[other] { $count } neue Aufgaben in „{ $collection }“
    }
notice-assignment-due =
    { $count ->
        [1] Dein Video für „{ $assignment }“ ist bald fällig
       *[other] { $count } Aufgaben in „{ $collection }“ sind bald fällig
    }
notice-assignment-reminder =
    { $count ->
        [1] { $by } erinnert dich daran, ein Video für „{ $assignment }“ abzugeben
       *[other] { $by } erinnert dich an { $count } Aufgaben in „{ $collection }“
    }
notice-deletion =
    { $days ->
        [0] Die Videos von „{ $collection }“ kommen in weniger als einem Tag in den Papierkorb
        [one] Die Videos von „{ $collection }“ kommen in einem Tag in den Papierkorb
       *[other] Die Videos von „{ $collection }“ kommen in { $days } Tagen in den Papierkorb
    }
notice-report =
    { $count ->
        [1] Eine Meldung wartet
       *[other] { $count } Meldungen warten
    }
notice-account-request =
    { $count ->
        [1] Eine Person bittet um ein Konto
       *[other] { $count } Personen bitten um ein Konto
    }
notice-takedown =
    { $count ->
        [1] Die Administration hat „{ $video }“ nach einer Meldung gesperrt
       *[other] Die Administration hat { $count } Videos nach Meldungen gesperrt
    }
notice-lost =
    { $count ->
        [1] Dateien von „{ $video }“ sind verloren
       *[other] Dateien von { $count } Videos sind verloren
    }
notice-failed =
    { $count ->
        [1] „{ $video }“ konnte nicht verarbeitet werden
       *[other] { $count } Videos konnten nicht verarbeitet werden
    }
notice-warning = Die Installation braucht Aufmerksamkeit: { $finding }

mail-greeting = Hallo { $name },
mail-link-end =
    { $days ->
        [1] Der Link läuft bald ab.
       *[other] Der Link gilt { $days } Tage.
    }
mail-unsubscribe = Diese Mails abbestellen

mail-invitation-subject = Deine Einladung zu { $site }
mail-invitation = Du bist zu { $site } eingeladen.
mail-invitation-by = { $by } lädt dich zu { $site } ein.
mail-invitation-button = Konto erstellen

mail-password-subject = Wähle dein Passwort für { $site }
mail-password = Du kannst jetzt ein Passwort für { $site } wählen. Dein Benutzername ist: { $name }
mail-password-button = Passwort wählen

mail-reset-subject = Ein neues Passwort für { $site }
mail-reset = Jemand hat für dein Konto „{ $name }“ ein neues Passwort angefordert.
mail-reset-button = Neues Passwort wählen
mail-reset-end = Der Link funktioniert einmal und gilt eine Stunde. Wenn du das nicht warst, ignoriere diese Mail. Dein Passwort bleibt dann gleich.

mail-confirmation-subject = Bestätige deine Adresse für { $site }
mail-confirmation = Bitte bestätige, dass diese Adresse zum Konto „{ $name }“ gehört.
mail-confirmation-button = Adresse bestätigen
mail-confirmation-end = Der Link gilt einen Tag. Wenn das nicht dein Konto ist, ignoriere diese Mail.

mail-reminder-subject = Erinnerung: { $collection }
mail-reminder = { $by } erinnert dich daran, „{ $collection }“ anzusehen.
mail-reminder-button = Jetzt ansehen
mail-assignment-reminder = { $by } erinnert dich daran, ein Video für „{ $assignment }“ abzugeben.
mail-assignment-button = Jetzt abgeben

mail-notices-subject =
    { $count ->
        [one] { $count } Mitteilung von { $site }
       *[other] { $count } Mitteilungen von { $site }
    }

mail-test-subject = Testmail von { $site }
mail-test = Der Mailserver funktioniert.

trust-title = Dieser Website vertrauen

closed-title = Diese Website ist vorübergehend geschlossen
closed-text = Ihre Daten wurden aus einer früheren Kopie wiederhergestellt. Sie öffnet, sobald die Administration geprüft hat, wer was sehen darf. Bitte versuche es später noch einmal.
closed-waiting = Sie wartet auf ihren Speicher. Bitte versuche es später noch einmal.
closed-sign-in = Für die Administration anmelden
