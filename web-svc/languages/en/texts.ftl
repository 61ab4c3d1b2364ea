### The texts of the server. See "Add a language" in CONTRIBUTING.md.
###
### `[0]` and `[1]` match exactly that number. A translation keeps them, and adds the plural forms of its language, such as `[few]`.

## Notices. $by is a person, and $video and $collection are titles. $count is the number of notices that were joined.

notice-somebody = Somebody
notice-new-video =
    { $count ->
        [1] New in “{ $collection }”: “{ $video }”
       *[other] { $count } new videos in “{ $collection }”
    }
notice-live = “{ $video }” is live now
notice-shared-collection = { $by } shared “{ $collection }” with you
notice-shared-video =
    { $count ->
        [1] { $by } shared “{ $video }” with you
       *[other] { $count } videos were shared with you
    }
notice-question =
    { $count ->
        [1] { $by } asked about “{ $video }”
       *[other] { $count } questions about “{ $video }”
    }
notice-reply =
    { $count ->
        [1] { $by } replied at “{ $video }”
       *[other] { $count } replies at “{ $video }”
    }
notice-feedback = { $by } gave feedback on “{ $video }”
notice-hand-in =
    { $count ->
        [1] { $by } handed in “{ $video }” for “{ $collection }”
       *[other] { $count } videos were handed in for “{ $collection }”
    }
notice-due =
    { $days ->
        [0] “{ $collection }” is due within a day
        [one] “{ $collection }” is due in one day
       *[other] “{ $collection }” is due in { $days } days
    }
notice-reminder = { $by } reminds you to watch “{ $collection }”
notice-assignment =
    { $count ->
        [1] New assignment in “{ $collection }”: “{ $assignment }”
       *[other] { $count } new assignments in “{ $collection }”
    }
notice-assignment-due =
    { $count ->
        [1] Your video for “{ $assignment }” is due soon
       *[other] { $count } assignments in “{ $collection }” are due soon
    }
notice-assignment-reminder =
    { $count ->
        [1] { $by } reminds you to hand in a video for “{ $assignment }”
       *[other] { $by } reminds you of { $count } assignments in “{ $collection }”
    }
notice-deletion =
    { $days ->
        [0] The videos of “{ $collection }” go to the trash within a day
        [one] The videos of “{ $collection }” go to the trash in one day
       *[other] The videos of “{ $collection }” go to the trash in { $days } days
    }
notice-report =
    { $count ->
        [1] One report is waiting
       *[other] { $count } reports are waiting
    }
notice-account-request =
    { $count ->
        [1] One visitor asks for an account
       *[other] { $count } visitors ask for an account
    }
notice-takedown =
    { $count ->
        [1] An administrator has taken down “{ $video }” after a report
       *[other] An administrator has taken down { $count } videos after reports
    }
notice-lost =
    { $count ->
        [1] Files of “{ $video }” are lost
       *[other] Files of { $count } videos are lost
    }
notice-failed =
    { $count ->
        [1] “{ $video }” could not be processed
       *[other] { $count } videos could not be processed
    }
# $finding is always English, so a translation says first that the installation needs attention.
notice-warning = { $finding }

## Mails. $site is the name of the site.

mail-greeting = Hello { $name },
mail-link-end =
    { $days ->
        [1] The link expires soon.
       *[other] The link works for { $days } days.
    }
mail-unsubscribe = Unsubscribe from these mails

mail-invitation-subject = Your invitation to { $site }
mail-invitation = You are invited to { $site }.
mail-invitation-by = { $by } invites you to { $site }.
mail-invitation-button = Create your account

mail-password-subject = Choose your password for { $site }
mail-password = You can choose a password for { $site } now. Your user name is: { $name }
mail-password-button = Choose a password

mail-reset-subject = A new password for { $site }
mail-reset = Somebody has asked for a new password for your account “{ $name }”.
mail-reset-button = Choose a new password
mail-reset-end = The link works once, for one hour. If you did not ask for it, ignore this mail. Your password stays the same.

mail-confirmation-subject = Confirm your address for { $site }
mail-confirmation = Please confirm that this address belongs to the account “{ $name }”.
mail-confirmation-button = Confirm the address
mail-confirmation-end = The link works for one day. If this is not your account, ignore this mail.

mail-reminder-subject = Reminder: { $collection }
mail-reminder = { $by } reminds you to watch “{ $collection }”.
mail-reminder-button = Watch now
mail-assignment-reminder = { $by } reminds you to hand in a video for “{ $assignment }”.
mail-assignment-button = Hand in now

mail-notices-subject =
    { $count ->
        [one] { $count } notice from { $site }
       *[other] { $count } notices from { $site }
    }

mail-test-subject = Test mail from { $site }
mail-test = The mail server works.

## The title of trust.html.

trust-title = Trust this site

closed-title = This site is closed for now
closed-text = Its data was restored from an earlier copy. It opens when an administrator has checked who may watch what. Please try again later.
closed-waiting = It is waiting for its storage. Please try again later.
closed-sign-in = Sign in as an administrator
