minutes: 5
lights: [visitor, redis-replicas, mongo-secondaries]
title: { en: When is it over?, ar: متى تنتهي الحادثة؟ }
text:
  en: |
    The first successful request is not the end. At that moment the platform is usually running on its last copy of something, and a second fault may have gone unnoticed behind the first. Check three things before you call the incident resolved:

    - **Service**: visitors succeed, and errors and p95 have been normal for a while, such as 15 minutes.
    - **Redundancy**: every server is back, and every primary has replicas or secondaries that have caught up.
    - **Data**: you know whether acknowledged writes were lost.

    ::picture three-endings

    The example checks the redundancy of the whole lab, and not just of the part that was repaired.

    ::example whole-again

    Each Redis primary has one replica online, MongoDB has a primary and two secondaries, and all four application servers respond. Marsad's **Overview** makes these checks continuously, so read it once more from top to bottom.

    Finally, undo what was meant only for the emergency, such as a raised limit or a disabled feature, and tell everybody who heard about the incident that it is over.
  ar: |
    أول طلب ناجح ليس النهاية. ففي تلك اللحظة تعمل المنصة عادة على آخر نسخة من شيء ما، وربما اختبأ خلف العطل الأول عطل ثانٍ. تحقق من ثلاثة أمور قبل أن تعلن حل الحادثة:

    - **الخدمة**: طلبات الزوار تنجح، والأخطاء وp95 في حدودها الطبيعية منذ مدة، كربع ساعة مثلًا.
    - **النسخ الرديفة**: عادت كل الخوادم، ولكل primary عقد replica أو أعضاء secondary لحقت به.
    - **البيانات**: تعرف هل ضاعت كتابات مؤكَّدة أم لا.

    ::picture three-endings

    يفحص المثال النسخ الرديفة في المختبر كله، لا في الجزء الذي أُصلح وحده.

    ::example whole-again

    لكل عقدة primary في Redis عقدة replica متصلة، وفي MongoDB عضو primary وعضوا secondary، وخوادم التطبيق الأربعة تردّ. وتجري شاشة **نظرة عامة** في مرصد هذه الفحوص باستمرار، فاقرأها مرة أخيرة من أولها إلى آخرها.

    وأخيرًا تراجع عمّا كان للطوارئ فقط، كحدّ رفعته أو ميزة أوقفتها، وأخبر كل من علم بالحادثة أنها انتهت.
mistake:
  en: Verifying only what you repaired. A server that failed while you were busy elsewhere then becomes the start of the next incident.
  ar: التحقق مما أصلحته فقط. فالخادم الذي تعطل وأنت مشغول بغيره يصير بداية الحادثة التالية.
slides:
  - picture: three-endings
    say:
      en: The first successful request is not the end. Check the **service**, the **redundancy** and the **data**.
      ar: أول طلب ناجح ليس النهاية. افحص **الخدمة** و**النسخ الرديفة** و**البيانات**.
  - example: whole-again
    title: { en: Check the whole platform, ar: افحص المنصة كلها }
    say:
      en: A second fault may hide behind the first. Afterwards, undo what was meant only for the emergency.
      ar: قد يختبئ عطل ثانٍ خلف الأول. وبعد الفحص ألغِ ما كان للطوارئ فقط.
notes:
  en: Ask what one more failure would do just after two of three MongoDB members are up again. It would cause the same outage. During the exercise, play a manager who asks for news every five minutes.
  ar: اسأل ماذا يفعل عطل آخر يقع بعد عودة عضوين من ثلاثة في MongoDB مباشرة. يسبب الانقطاع نفسه. وأثناء التمرين مثّل دور مدير يسأل عن الأخبار كل خمس دقائق.
pictures:
  three-endings:
    caption:
      en: The service recovers first, but the incident ends only when all three are settled.
      ar: تعود الخدمة أولًا، ولا تنتهي الحادثة حتى تُحسم الأمور الثلاثة.
    bars:
      - label: { en: Service, ar: الخدمة }
        parts: [{ size: 3, tone: bad }, { size: 9, say: { en: Works, ar: تعمل }, tone: good }]
      - label: { en: Redundancy, ar: النسخ الرديفة }
        parts: [{ size: 6, tone: warn }, { size: 6, say: { en: Restored, ar: اكتملت }, tone: good }]
      - label: { en: Data, ar: البيانات }
        parts: [{ size: 9, tone: muted }, { size: 3, say: { en: Checked, ar: فُحصت }, tone: good }]
examples:
  whole-again:
    js: |
      const infos = await Promise.all(redis.nodes('master').map((n) => n.info('replication')));
      console.log('replicas online:', infos.map((info) => info.split('state=online').length - 1));

      const { members } = await db.admin().command({ replSetGetStatus: 1 });
      console.log('members:', members.map((member) => member.stateStr).sort());

      const apps = ['{{app-1}}', '{{app-2}}', '{{app-3}}', '{{app-4}}'];
      const health = (app) => fetch(`http://${app}/health`).then((r) => r.status, () => 'down');
      console.log('applications:', await Promise.all(apps.map(health)));
    patience: 10
    expect: ['\[ 1, 1, 1 \]', 'PRIMARY.*SECONDARY.*SECONDARY', '200, 200, 200, 200']
