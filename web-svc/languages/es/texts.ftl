### Spanish, translated by a language model. The English file explains the placeholders.

notice-somebody = Alguien
notice-new-video =
    { $count ->
        [1] Nuevo en «{ $collection }»: «{ $video }»
       *[other] { $count } videos nuevos en «{ $collection }»
    }
notice-live = «{ $video }» está en vivo ahora
notice-shared-collection = { $by } compartió «{ $collection }» contigo
notice-shared-video =
    { $count ->
        [1] { $by } compartió «{ $video }» contigo
       *[other] Se compartieron { $count } videos contigo
    }
notice-question =
    { $count ->
        [1] { $by } hizo una pregunta sobre «{ $video }»
       *[other] { $count } preguntas sobre «{ $video }»
    }
notice-reply =
    { $count ->
        [1] { $by } respondió en «{ $video }»
       *[other] { $count } respuestas en «{ $video }»
    }
notice-feedback = { $by } dejó una valoración de «{ $video }»
notice-hand-in =
    { $count ->
        [1] { $by } entregó «{ $video }» para «{ $collection }»
       *[other] Se entregaron { $count } videos para «{ $collection }»
    }
notice-due =
    { $days ->
        [0] El plazo de «{ $collection }» vence en menos de un día
        [one] El plazo de «{ $collection }» vence en un día
       *[other] El plazo de «{ $collection }» vence en { $days } días
    }
notice-reminder = { $by } te recuerda que veas «{ $collection }»
notice-assignment =
    { $count ->
        [1] Nueva tarea en «{ $collection }»: «{ $assignment }»
       *[other] { $count } tareas nuevas en «{ $collection }»
    }
notice-assignment-due =
    { $count ->
        [1] El plazo de tu video para «{ $assignment }» vence pronto
       *[other] El plazo de { $count } tareas de «{ $collection }» vence pronto
    }
notice-assignment-reminder =
    { $count ->
        [1] { $by } te recuerda que entregues un video para «{ $assignment }»
       *[other] { $by } te recuerda { $count } tareas de «{ $collection }»
    }
notice-deletion =
    { $days ->
        [0] Los videos de «{ $collection }» irán a la papelera en menos de un día
        [one] Los videos de «{ $collection }» irán a la papelera en un día
       *[other] Los videos de «{ $collection }» irán a la papelera en { $days } días
    }
notice-report =
    { $count ->
        [1] Hay una denuncia pendiente
       *[other] Hay { $count } denuncias pendientes
    }
notice-account-request =
    { $count ->
        [1] Una persona solicita una cuenta
       *[other] { $count } personas solicitan una cuenta
    }
notice-takedown =
    { $count ->
        [1] Un administrador retiró «{ $video }» tras una denuncia
       *[other] Un administrador retiró { $count } videos tras recibir denuncias
    }
notice-lost =
    { $count ->
        [1] Se perdieron archivos de «{ $video }»
       *[other] Se perdieron archivos de { $count } videos
    }
notice-failed =
    { $count ->
        [1] No se pudo procesar «{ $video }»
       *[other] No se pudieron procesar { $count } videos
    }
notice-warning = La instalación requiere atención: { $finding }

mail-greeting = Hola, { $name }:
mail-link-end =
    { $days ->
        [1] El enlace caduca pronto.
       *[other] El enlace es válido durante { $days } días.
    }
mail-unsubscribe = Dejar de recibir estos correos

mail-invitation-subject = Tu invitación a { $site }
mail-invitation = Tienes una invitación a { $site }.
mail-invitation-by = { $by } te invita a { $site }.
mail-invitation-button = Crear tu cuenta

mail-password-subject = Elige tu contraseña para { $site }
mail-password = Ya puedes elegir una contraseña para { $site }. Tu nombre de usuario es: { $name }
mail-password-button = Elegir una contraseña

mail-reset-subject = Una nueva contraseña para { $site }
mail-reset = Alguien pidió una nueva contraseña para tu cuenta «{ $name }».
mail-reset-button = Elegir una nueva contraseña
mail-reset-end = El enlace funciona una sola vez, durante una hora. Si no lo pediste tú, ignora este correo. Tu contraseña seguirá siendo la misma.

mail-confirmation-subject = Confirma tu dirección para { $site }
mail-confirmation = Confirma que esta dirección pertenece a la cuenta «{ $name }».
mail-confirmation-button = Confirmar la dirección
mail-confirmation-end = El enlace es válido durante un día. Si esta cuenta no es tuya, ignora este correo.

mail-reminder-subject = Recordatorio: { $collection }
mail-reminder = { $by } te recuerda que veas «{ $collection }».
mail-reminder-button = Ver ahora
mail-assignment-reminder = { $by } te recuerda que entregues un video para «{ $assignment }».
mail-assignment-button = Entregar ahora

mail-notices-subject =
    { $count ->
        [one] { $count } notificación de { $site }
       *[other] { $count } notificaciones de { $site }
    }

mail-test-subject = Correo de prueba de { $site }
mail-test = El servidor de correo funciona.

trust-title = Confiar en este sitio

closed-title = Este sitio está cerrado por ahora
closed-text = Sus datos se restauraron desde una copia anterior. Abrirá cuando un administrador haya comprobado quién puede ver qué. Vuelve a intentarlo más tarde.
closed-waiting = Está esperando a su almacenamiento. Vuelve a intentarlo más tarde.
closed-sign-in = Iniciar sesión como administrador
