chapter: redis
order: 9
screens: [redis?tab=settings]
title:
  en: Rotate a Redis password
  ar: تغيير كلمة مرور في Redis
when:
  en: A password is old, or somebody who knew it has left. Two runs change it, so that no application is locked out.
  ar: كلمة المرور قديمة، أو غادر من يعرفها. تتغير في تنفيذين حتى لا يُمنع أي تطبيق من الدخول.
steps:
  - en: 'Open **Change a Redis ACL user**, name the user, and press **Generate**. Copy the password: it is shown once.'
    ar: افتح **تغيير مستخدم ACL في Redis**، وحدّد المستخدم، ثم اضغط **إنشاء كلمة مرور**. انسخ كلمة المرور، فهي تظهر مرة واحدة.
    go: '#/runbooks/redis.acl-user'
  - en: Start the run. Both passwords now work. Switch every application to the new one, and this connection too if it signs in as that user.
    ar: ابدأ التنفيذ. تعمل الكلمتان الآن. أعطِ الجديدة لكل التطبيقات، ولملف الاتصال هذا إن كان يدخل بذلك المستخدم.
  - en: Run it again to remove all but the newest password. Replicas and Sentinels get a valid one first.
    ar: نفّذه مرة أخرى لحذف كل كلمات المرور إلا الأحدث. تحصل عقد replica والـ Sentinels أولًا على كلمة صالحة.
    go: '#/runbooks/redis.acl-user?change=retire'
commands:
  - run: marsad run redis.acl-user user=shop password=<sha256>
    en: Adds a password by its SHA-256 hash.
    ar: يضيف كلمة مرور ببصمتها SHA-256.
  - run: marsad run redis.acl-user user=shop change=retire
    en: Removes the older passwords.
    ar: يحذف الكلمات الأقدم.
trouble:
  - en: Marsad's own user lacks permission to run `ACL`. Use a connection whose user has it.
    ar: لا يحق لمستخدم مرصد تنفيذ `ACL`. استخدم ملف اتصال يحق لمستخدمه ذلك.
more: [docs/redis.md#settings-and-users]
keywords: [password rotation, ACL, masterauth]
