chapter: backups
order: 8
screens: [backups]
title:
  en: Encrypt backups
  ar: تشفير النسخ الاحتياطية
when:
  en: Backups leave your machines, or others can read their store.
  ar: تخرج النسخ من أجهزتك، أو يستطيع آخرون قراءة مخزنها.
steps:
  - en: Edit the connection. Under **Encryption of backups**, choose a passphrase or a key.
    ar: عدّل ملف الاتصال. تحت **تشفير النسخ الاحتياطية** اختر عبارة مرور أو مفتاحًا.
  - en: For a key, press **New key…** Write its **Recovery text** down, and keep it away from this machine.
    ar: لإنشاء مفتاح اضغط **مفتاح جديد…** اكتب **نص الاسترداد** واحفظه بعيدًا عن هذا الجهاز.
  - en: Press **Check your recovery text…** and save the connection. From now on, new backups are encrypted.
    ar: اضغط **التحقق مما كتبته…** ثم احفظ ملف الاتصال. تُشفَّر النسخ الجديدة من الآن.
commands:
  - run: marsad backup-key list
    en: Lists the keys.
    ar: يسرد المفاتيح.
  - run: marsad run backup.rotate-key
    en: Switches older encrypted backups to the connection's current key.
    ar: يعطي النسخ المشفّرة الأقدم المفتاح الذي يستخدمه ملف الاتصال الآن.
trouble:
  - en: You have lost this machine. On another one, press **Import a key…** and type the recovery text. Without it, nobody can restore.
    ar: فُقد هذا الجهاز. على جهاز آخر اضغط **استرداد مفتاح…** واكتب نص الاسترداد. من دونه لا يستطيع أحد الاستعادة.
next: [prove-backup]
keywords: [encryption, key rotation]
more: [docs/backups.md#encrypting-backups, docs/backup-format.md#encryption]
