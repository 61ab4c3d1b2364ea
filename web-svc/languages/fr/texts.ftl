### French, translated by a language model. The English file explains the placeholders.

notice-somebody = Quelqu’un
notice-new-video =
    { $count ->
        [1] Nouveau dans « { $collection } » : « { $video } »
       *[other] { $count } nouvelles vidéos dans « { $collection } »
    }
notice-live = « { $video } » est en direct
notice-shared-collection = { $by } a partagé « { $collection } » avec vous
notice-shared-video =
    { $count ->
        [1] { $by } a partagé « { $video } » avec vous
       *[other] { $count } vidéos ont été partagées avec vous
    }
notice-question =
    { $count ->
        [1] { $by } a posé une question sur « { $video } »
       *[other] { $count } questions sur « { $video } »
    }
notice-reply =
    { $count ->
        [1] { $by } a répondu sous « { $video } »
       *[other] { $count } réponses sous « { $video } »
    }
notice-feedback = { $by } a fait un retour sur « { $video } »
notice-hand-in =
    { $count ->
        [1] { $by } a remis « { $video } » pour « { $collection } »
       *[other] { $count } vidéos ont été remises pour « { $collection } »
    }
notice-due =
    { $days ->
        [0] « { $collection } » arrive à échéance dans moins d’un jour
        [one] « { $collection } » arrive à échéance dans un jour
       *[other] « { $collection } » arrive à échéance dans { $days } jours
    }
notice-reminder = { $by } vous rappelle de regarder « { $collection } »
notice-assignment =
    { $count ->
        [1] Nouveau devoir dans « { $collection } » : « { $assignment } »
       *[other] { $count } nouveaux devoirs dans « { $collection } »
    }
notice-assignment-due =
    { $count ->
        [1] Votre vidéo pour « { $assignment } » est à remettre bientôt
       *[other] { $count } devoirs de « { $collection } » sont à remettre bientôt
    }
notice-assignment-reminder =
    { $count ->
        [1] { $by } vous rappelle de remettre une vidéo pour « { $assignment } »
       *[other] { $by } vous rappelle { $count } devoirs de « { $collection } »
    }
notice-deletion =
    { $days ->
        [0] Les vidéos de « { $collection } » iront à la corbeille dans moins d’un jour
        [one] Les vidéos de « { $collection } » iront à la corbeille dans un jour
       *[other] Les vidéos de « { $collection } » iront à la corbeille dans { $days } jours
    }
notice-report =
    { $count ->
        [1] Un signalement est en attente
       *[other] { $count } signalements sont en attente
    }
notice-account-request =
    { $count ->
        [1] Une personne demande un compte
       *[other] { $count } personnes demandent un compte
    }
notice-takedown =
    { $count ->
        [1] Un administrateur a retiré la vidéo « { $video } » après un signalement
       *[other] Un administrateur a retiré { $count } vidéos après des signalements
    }
notice-lost =
    { $count ->
        [1] Des fichiers de la vidéo « { $video } » sont perdus
       *[other] Des fichiers de { $count } vidéos sont perdus
    }
notice-failed =
    { $count ->
        [1] La vidéo « { $video } » n’a pas pu être traitée
       *[other] { $count } vidéos n’ont pas pu être traitées
    }
notice-warning = L’installation demande votre attention : { $finding }

mail-greeting = Bonjour { $name },
mail-link-end =
    { $days ->
        [1] Le lien expire bientôt.
       *[other] Le lien est valable { $days } jours.
    }
mail-unsubscribe = Se désabonner de ces e-mails

mail-invitation-subject = Votre invitation à rejoindre { $site }
mail-invitation = Vous avez reçu une invitation à rejoindre { $site }.
mail-invitation-by = { $by } vous invite à rejoindre { $site }.
mail-invitation-button = Créer votre compte

mail-password-subject = Choisissez votre mot de passe pour { $site }
mail-password = Vous pouvez maintenant choisir un mot de passe pour { $site }. Votre nom d’utilisateur est : { $name }
mail-password-button = Choisir un mot de passe

mail-reset-subject = Un nouveau mot de passe pour { $site }
mail-reset = Quelqu’un a demandé un nouveau mot de passe pour votre compte « { $name } ».
mail-reset-button = Choisir un nouveau mot de passe
mail-reset-end = Le lien ne fonctionne qu’une fois, pendant une heure. Si la demande ne vient pas de vous, ignorez cet e-mail. Votre mot de passe restera le même.

mail-confirmation-subject = Confirmez votre adresse pour { $site }
mail-confirmation = Veuillez confirmer que cette adresse appartient au compte « { $name } ».
mail-confirmation-button = Confirmer l’adresse
mail-confirmation-end = Le lien est valable un jour. Si ce compte n’est pas le vôtre, ignorez cet e-mail.

mail-reminder-subject = Rappel : { $collection }
mail-reminder = { $by } vous rappelle de regarder « { $collection } ».
mail-reminder-button = Regarder maintenant
mail-assignment-reminder = { $by } vous rappelle de remettre une vidéo pour « { $assignment } ».
mail-assignment-button = Remettre maintenant

mail-notices-subject =
    { $count ->
        [one] { $count } notification de { $site }
       *[other] { $count } notifications de { $site }
    }

mail-test-subject = E-mail de test de { $site }
mail-test = Le serveur de messagerie fonctionne.

trust-title = Faire confiance à ce site

closed-title = Ce site est fermé pour le moment
closed-text = Ses données ont été restaurées à partir d’une copie antérieure. Il rouvrira quand un administrateur aura vérifié qui peut regarder quoi. Réessayez plus tard.
closed-waiting = Il attend son stockage. Réessayez plus tard.
closed-sign-in = Se connecter en tant qu’administrateur
