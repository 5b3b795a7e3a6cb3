chapter: runs
order: 10
screens: [move]
title:
  en: Move a running deployment to new servers
  ar: ترحيل منظومة تعمل إلى خوادم جديدة
when:
  en: You change provider, version or topology, and the applications may pause for only a moment.
  ar: تغيّر المزوّد أو الإصدار أو البنية، ولا تحتمل التطبيقات إلا توقفًا قصيرًا.
steps:
  - en: Save the new, empty servers as a connection. Choose it as the **New connection**, and press **Plan the move…**. In the lab, first press **Start empty servers in the lab**.
    ar: احفظ الخوادم الجديدة الفارغة في ملف اتصال. اختره في **ملف الاتصال الجديد**، واضغط **تخطيط الترحيل…**. في المختبر، اضغط أولًا **تشغيل خوادم فارغة في المختبر**.
    go: '#/move'
  - en: Keep the console open, because it copies every later write. When the move is ready, press **Switch to the new servers…**.
    ar: أبقِ مرصد مفتوحًا، لأنه ينسخ كل كتابة لاحقة. حين يجهز الترحيل، اضغط **التحويل إلى الخوادم الجديدة…**.
  - en: Point the applications to the addresses that the screen shows. It names those that are still connected to the old servers.
    ar: وجّه التطبيقات إلى العناوين التي تعرضها الشاشة. وهي تسمّي التطبيقات الباقية على الخوادم القديمة.
  - en: Press **Finish the move…** when all is well, or **Go back to the old servers…** to return with every write.
    ar: اضغط **إنهاء الترحيل…** حين يعمل كل شيء، أو **العودة إلى الخوادم القديمة…** لتعود ومعك كل كتابة.
commands:
  - run: marsad run move.start from=old --profile new
    en: Copies everything, and compares both sides.
    ar: ينسخ كل شيء، ويقارن الطرفين.
  - run: marsad move follow --profile new
    en: Keeps the copy up to date while no console is open.
    ar: يواصل تحديث النسخة حين لا تكون الواجهة مفتوحة.
  - run: marsad run move.switch --profile new
    en: Fences the old servers, and opens the new ones.
    ar: يضع حاجز كتابة على الخوادم القديمة، ويفتح الجديدة.
trouble:
  - en: An application gets `NOPERM` or “User writes blocked”. It still uses the fenced side, so give it the other addresses.
    ar: يتلقى تطبيق الخطأ `NOPERM` أو `User writes blocked`. ما زال يستخدم الطرف الذي عليه حاجز الكتابة، فأعطه العناوين الأخرى.
  - en: The move has stopped, because the unused side may hold the only copy of something. Compare both sides, copy back what you need, and press **Resync…**.
    ar: توقف الترحيل، لأن الطرف غير المستخدم قد يحمل النسخة الوحيدة من بعض البيانات. قارن الطرفين، واستعد ما تحتاجه، ثم اضغط **إعادة المزامنة…**.
next: [continuous-backup, applications]
more: [docs/move.md]
keywords: [live migration, RedisShake, mongosync]
